using System.Text.RegularExpressions;
using HaActors.Config.Values;
using HaActors.Proxy.Matching;

namespace HaActors.Config.Sites;

/// <summary>The key of an entry of <c>paths</c>: a path, a path with wildcards, or <c>~REGEX</c>.</summary>
/// <param name="Text">Without a trailing slash or <c>/*</c>; empty for the whole site.</param>
/// <param name="Pattern">The regular expression for the normalized path; null for a plain path.</param>
internal sealed partial record PathKey(string Text, string? Pattern = null)
{
    public const string Rule = "must be a path below / with a block, such as \"/api\" { to = \"10.0.0.31:8080\" }; "
        + "a pattern is written as \"*.php\" or \"~REGEX\"";

    private const string RootRule = "must be a path below /; the keys of the whole site belong beside paths. "
        + "To redirect only the home page, write rules = [\"redirect location /start if { path / }\"]";

    public static readonly PathKey WholeSite = new("");

    /// <summary>The text with which every matching path starts, if a slash is appended to the path.</summary>
    private string LiteralStart => Text is ['~', ..] ? "" : $"{Text}/".Split('*')[0];

    /// <exception cref="FormatException">The key is not a path.</exception>
    /// <exception cref="ArgumentException">The regular expression is invalid.</exception>
    public static PathKey Parse(string key)
    {
        if (key is ['~', _, ..])
        {
            var pattern = Patterns.PercentEncode(key[1..].TrimStart());
            Patterns.Validate(pattern, ignoreCase: false);
            return new PathKey(key, pattern);
        }

        var text = key.EndsWith("/*", StringComparison.Ordinal) ? key[..^2] : key.TrimEnd('/');
        if (!PathPattern().IsMatch(text is ['*', _, ..] ? $"/{text}" : text) || text.Split('/').Any(segment => segment is "." or ".."))
            throw new FormatException(text.Length == 0 ? RootRule : Rule);
        if (!text.Contains('*'))
            return new PathKey(text);
        var body = string.Join("[^/]*", text.Split('*').Select(part => Regex.Escape(Patterns.PercentEncode(part))));
        return new PathKey(text, $"{(text[0] == '/' ? "^" : "")}{body}(/|$)");
    }

    /// <summary>Whether the other key inherits from this one.</summary>
    public bool Encloses(PathKey other) =>
        Text.Length == 0 || (Pattern is null && other.Text.StartsWith($"{Text}/", StringComparison.Ordinal));

    /// <summary>False only if no path matches both.</summary>
    public bool MayOverlap(PathKey other) =>
        LiteralStart.StartsWith(other.LiteralStart, StringComparison.Ordinal)
        || other.LiteralStart.StartsWith(LiteralStart, StringComparison.Ordinal);

    /// <summary>A name loses special characters, so a hash tells such keys apart.</summary>
    public string ToBackendName(string host) =>
        Names.ToEntryName(PlainPattern().IsMatch(Text) ? $"site-{host}{Text}" : $"site-{host}{Text}-{Names.ShortHash(Text)}");

    [GeneratedRegex(@"^(/[^/\\?#%;\p{C}]+)+\z")]
    private static partial Regex PathPattern();

    [GeneratedRegex(@"^(/[A-Za-z0-9._~-]+)*\z")]
    private static partial Regex PlainPattern();
}
