using System.Collections.Immutable;
using HaActors.Import.Haproxy.Acls;

namespace HaActors.Import.Haproxy.Rules;

/// <summary>Imports <c>redirect location|prefix|scheme TO</c> and its options, which may come before or after the target.</summary>
internal static class RedirectActionImport
{
    public static ImportedAction? Read(ReadOnlySpan<string> words, FormatImport format)
    {
        var (kind, to, code) = ("", (string?)null, "302");
        var (changesUri, loss) = (false, (string?)null);
        var path = "%[path]";
        for (var i = 0; i < words.Length; i++)
        {
            var value = i + 1 < words.Length ? words[i + 1] : "";
            switch (words[i])
            {
                case "location" or "prefix" or "scheme":
                    (kind, to) = (words[i], format.TranslateFormat(value));
                    i++;
                    break;
                case "code":
                    code = value;
                    i++;
                    break;
                case "drop-query":
                    changesUri = true;
                    break;
                case "set-cookie" or "clear-cookie":
                    loss = $"{words[i]} is not imported. Let a server send this redirect.";
                    i++;
                    break;
                case "append-slash":
                    // As in HAProxy, the slash follows a query that is kept.
                    path = words.Contains("drop-query") ? "%[path,regsub(/?$,/)]" : "%[uri,regsub(/?$,/)]";
                    changesUri = true;
                    break;
                case "keep-query":
                    break;
                case "ignore-empty":
                    loss = $"{words[i]} is not imported. Adjust the target of the redirect.";
                    break;
                default:
                    return null;
            }
        }

        if (to is null)
            return null;
        string[] options = kind == "location" && words.Contains("keep-query") ? ["keep-query"] : [];
        // In HAProxy, a prefix of "/" alone keeps the request's path.
        if (kind == "prefix")
            (kind, to) = changesUri ? ("location", $"{(to == "/" ? "" : to)}{path}") : ("prefix", to == "/" ? "" : to);
        if (kind == "scheme" && to is not ("http" or "https"))
            return null;
        if (kind == "scheme" && changesUri)
            (kind, to) = ("location", $"{to}://%[host]{path}");
        ImmutableArray<string> rule = ["redirect", kind, to, .. code == "302" ? [] : new[] { "code", code }, .. options];
        return new ImportedAction(ActionKind.Answer, string.Join(' ', rule.Select(RuleText.Quote))) { LossWarning = loss };
    }
}
