using System.Text.RegularExpressions;

namespace HaActors.Host.Config;

/// <summary>
/// Keeps what is secret in a configuration from whoever may see the rest: tables, errors, logs. The names of the keys tell, also misspelt ones and those of
/// Akka; in free texts what stands behind such a name.
/// </summary>
internal static partial class Secrets
{
    public const string Hidden = "(hidden)";

    /// <summary>Keys of ours that hold a secret by their meaning, not by their name.</summary>
    private static readonly string[] Known = ["auth", "viewers", "body", "agent-send"];

    /// <summary>A value as operators may see it.</summary>
    /// <param name="path">Of its key; an item of a list ends with its index.</param>
    /// <param name="onlyKnownSecrets">Leaves header values visible that are hidden only as a precaution.</param>
    public static string Shown(string path, string value, bool onlyKnownSecrets = false)
    {
        var key = path.Split('.')[^1].Split('[')[0];
        if (value.Length == 0)
            return value;
        if (Known.Contains(key) || IsSecretName(key))
            return Hidden;
        return key switch
        {
            // Any header may be the one that a server knows its friends by.
            "headers" when value.IndexOf(':', StringComparison.Ordinal) is >= 0 and var colon => $"{value[..colon]}: {Hidden}",
            "headers" => Hidden,
            "script" when !value.StartsWith("expect ", StringComparison.Ordinal) => $"{value.Split(' ')[0]} {Hidden}",
            _ => HideIn(RuleSecrets.Hide(path, value, onlyKnownSecrets)),
        };
    }

    /// <summary>All values of a configuration as operators may see them.</summary>
    public static IEnumerable<WrittenValue> Hide(IReadOnlyCollection<WrittenValue> values, bool onlyKnownSecrets = false)
    {
        // A program's --password and the like have theirs as the next item of the list.
        var following = values.Where(value => value.Value.StartsWith('-') && IsSecretName(value.Value)).Select(value => NextItem(value.Path)).ToHashSet();
        return values.Select(value =>
            value with { Value = following.Contains(value.Path) ? Hidden : Shown(value.Path, value.Value, onlyKnownSecrets) });
    }

    /// <summary>A text without what follows a telling name, and without the password of a URL.</summary>
    public static string HideIn(string text) => UrlPassword().Replace(Named().Replace(text, $"$1{Hidden}"), Hidden);

    /// <summary>The name of a file that holds a secret is none.</summary>
    private static bool IsSecretName(string name) =>
        !name.EndsWith("-file", StringComparison.Ordinal) && (TellingName().IsMatch(name) || Names.Nearest(name.ToLowerInvariant(), ["password"]) is not null);

    /// <summary>X[3] after X[2]; nothing after what is no item.</summary>
    private static string NextItem(string path) =>
        path.LastIndexOf('[') is >= 0 and var at && int.TryParse(path.AsSpan(at + 1, path.Length - at - 2), out var index) ? $"{path[..at]}[{index + 1}]" : "";

    [GeneratedRegex("pass(?:word|wd|phrase)|secret|token|credential|secure-cookie|api-?key", RegexOptions.IgnoreCase)]
    private static partial Regex TellingName();

    [GeneratedRegex("""((?:authorization|[\w-]*(?:pass(?:word|wd|phrase)|secret|token|credential|api-?key)[\w-]*)["']?[\s:=]+["']?)\S.*""", RegexOptions.IgnoreCase | RegexOptions.Singleline)]
    private static partial Regex Named();

    [GeneratedRegex(@"(?<=://[^/\s:@]*:)[^/\s@]+(?=@)")]
    private static partial Regex UrlPassword();
}
