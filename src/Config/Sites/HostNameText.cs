using System.Globalization;
using HaActors.Config.Tls;

namespace HaActors.Config.Sites;

/// <summary>Parses the listed names of sites, from lists and commands.</summary>
internal static class HostNameText
{
    public const string Rule = "must be one exact host name with a dot, such as shop.example.org";

    /// <summary>Returns the name as clients send it: in lower case and in Punycode. Null if it breaks the <see cref="Rule"/>.</summary>
    public static string? Parse(string text)
    {
        var name = (text.EndsWith('.') ? text[..^1] : text).ToLowerInvariant();
        try
        {
            name = name.All(char.IsAscii) ? name : new IdnMapping().GetAscii(name);
        }
        catch (ArgumentException)
        {
            return null;
        }

        return name is [not '*', ..] && name.Contains('.') && AcmeReader.IsDnsName(name) ? name : null;
    }

    /// <summary>Parses the lines of a list, each of which may end with a comment.</summary>
    public static ParsedNames ParseLines(IEnumerable<string> lines)
    {
        var parsed = lines.Select(line => line.Split('#')[0].TrimEnd()).Select(text => (Text: text, Name: Parse(text))).ToList();
        var invalid = parsed.Where(each => each.Name is null).Select(each => each.Text);
        return new ParsedNames([.. parsed.Select(each => each.Name).OfType<string>()], [.. invalid]);
    }
}

/// <param name="Invalid">The lines that are skipped.</param>
internal sealed record ParsedNames(HashSet<string> Names, List<string> Invalid);
