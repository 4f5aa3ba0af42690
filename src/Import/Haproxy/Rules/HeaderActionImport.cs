using System.Collections.Immutable;
using HaActors.Config.Values;
using HaActors.Import.Haproxy.Acls;

namespace HaActors.Import.Haproxy.Rules;

/// <summary>
/// Imports <c>set-header</c> and related actions. If the value cannot be expressed, the header is deleted so that clients cannot forge it.
/// </summary>
internal static class HeaderActionImport
{
    public static ImportedAction? Read(ImmutableArray<string> words, FormatImport format, bool isResponse)
    {
        if (words.Length < 2)
            return null;
        if (HttpNames.IsFramingHeader(words[1]))
            return new ImportedAction(ActionKind.Missing, $"the proxy manages the {words[1]} header itself.");
        // ^, $ and * are valid in a name, but no real header has them.
        if (words is ["del-header", var pattern] && (!HttpNames.IsToken(pattern) || pattern.AsSpan().ContainsAny("^$*|")))
        {
            return new ImportedAction(ActionKind.Ineffective, "not imported: without -m, HAProxy reads this pattern as a name, so the line "
                + "deletes nothing today. Write one del-header line for each header.");
        }

        if (!HttpNames.IsToken(words[1]))
            return new ImportedAction(ActionKind.Missing, $"{words[1]} is not a valid header name.");
        var name = words[1];
        var isHost = !isResponse && name.Equals("Host", StringComparison.OrdinalIgnoreCase);
        var isWhole = words[0] == "replace-header" || !SampleLocation.IsListHeader(name);
        return words switch
        {
            ["set-header", _, .. var value] when format.TranslateFormat(string.Join(' ', value)) is { } text =>
                new ImportedAction(ActionKind.Change, $"set-header {name} {RuleText.Quote(text)}"),
            ["set-header", ..] when !isHost => new ImportedAction(ActionKind.Change, $"del-header {name}")
            {
                LossWarning = "the value is not supported. The header is deleted instead, so that it cannot be forged.",
            },
            // A request has exactly one Host header, so deleting it and adding another becomes set-header.
            ["add-header", _, .. var value] when isHost && format.TranslateFormat(string.Join(' ', value)) is { } text =>
                new ImportedAction(ActionKind.Change, $"set-header {name} {RuleText.Quote(text)}"),
            ["del-header", _] or ["del-header", _, "-m", "str"] when isHost =>
                new ImportedAction(ActionKind.Missing, "the Host header of a request can be replaced, but not deleted."),
            ["add-header", _, .. var value] when !isHost && format.TranslateFormat(string.Join(' ', value)) is { } text =>
                new ImportedAction(ActionKind.Change, $"add-header {name} {RuleText.Quote(text)}"),
            // replace-header and replace-value are equivalent for a header that is not a comma-separated list.
            ["replace-header" or "replace-value", _, var regex, .. var value]
                when isWhole && PathActionImport.IsSupportedRegex(regex) && format.TranslateFormat(string.Join(' ', value)) is { } text =>
                new ImportedAction(ActionKind.Change, $"replace-header {name} {RuleText.Quote(regex)} {RuleText.Quote(text)}")
                {
                    LossWarning = words[0] == "replace-value" && !isHost ? "the header is replaced as a whole, not value by value." : null,
                    IsLossHarmless = name.ToLowerInvariant() is "location" or "cookie" or "origin" or "referer",
                },
            ["del-header", _] or ["del-header", _, "-m", "str"] => new ImportedAction(ActionKind.Change, $"del-header {name}"),
            ["del-header", _, "-m", "beg"] when isResponse || !name.EndsWith('-') =>
                new ImportedAction(ActionKind.Change, $"del-header {name}")
                {
                    LossWarning = $"only {name} itself is deleted, not other headers whose names have this prefix.",
                },
            _ => null,
        };
    }
}
