using System.Text.RegularExpressions;

namespace HaActors.Net.Htaccess;

/// <summary>Expands Apache's variables that depend only on the path.</summary>
internal static partial class ServerVariables
{
    public const string Address = "%{REMOTE_ADDR}", Url = "%{REQUEST_URI}";

    public static bool AreKnown(string template) =>
        !template.Contains("${", StringComparison.Ordinal) && Reference().Matches(template).All(reference => IsKnown(reference.Value));

    /// <param name="template">Must have only known variables.</param>
    /// <param name="rule">Supplies $1 and so on.</param>
    /// <param name="condition">Supplies %1 and so on.</param>
    public static string Expand(string template, HtaccessTarget target, Match? rule = null, Match? condition = null)
    {
        return FindValue(template) ?? Reference().Replace(template, reference => FindValue(reference.Value) ?? reference.Value);

        string? FindValue(string reference) => reference switch
        {
            Url => target.Url,
            "%{REQUEST_FILENAME}" or "%{SCRIPT_FILENAME}" => target.FileName,
            "%{PATH_INFO}" => target.Path[target.NameEnd..],
            ['$', >= '0' and <= '9' and var digit] => rule?.Groups[digit - '0'].Value ?? "",
            ['%', >= '0' and <= '9' and var digit] => condition?.Groups[digit - '0'].Value ?? "",
            ['\\', var escaped] => escaped.ToString(),
            _ => null,
        };
    }

    private static bool IsKnown(string reference) =>
        reference is { Length: 2 } or Url or "%{REQUEST_FILENAME}" or "%{SCRIPT_FILENAME}" or "%{PATH_INFO}";

    [GeneratedRegex(@"\\.|[$%][0-9]|%\{[^{}]*\}")]
    private static partial Regex Reference();
}
