using System.Text;
using System.Text.RegularExpressions;
using HaActors.Net.Files;

namespace HaActors.Proxy.Matching;

/// <summary>The regular expressions and literal values that rules and checks compare with received bytes.</summary>
public static class Patterns
{
    /// <summary>Limits the recursion of every parser that reads an expression. It is also the default limit of PCRE2.</summary>
    public const int MaxDepth = 250;

    /// <summary>Compiles an expression that matches any input in linear time.</summary>
    /// <exception cref="ArgumentException">The pattern is invalid.</exception>
    /// <exception cref="NotSupportedException">
    /// The pattern is nested too deeply, or uses lookaround or backreferences, which cannot run in linear time.
    /// </exception>
    public static Regex Compile(string pattern, bool ignoreCase)
    {
        if (NestsTooDeep(pattern))
            throw new NotSupportedException($"the regular expression is nested deeper than {MaxDepth} levels");
        var options = RegexOptions.NonBacktracking | RegexOptions.CultureInvariant;
        return new Regex(pattern, ignoreCase ? options | RegexOptions.IgnoreCase : options);
    }

    /// <summary>Throws like <see cref="Compile"/>, and usually takes a fraction of its time and memory.</summary>
    public static void Validate(string pattern, bool ignoreCase)
    {
        if (PatternParser.TryParseTest(pattern, PatternOptions.None) is null)
            Compile(pattern, ignoreCase);
    }

    /// <summary>Returns the bytes that match a value. HTTP does not declare an encoding, so both UTF-8 and Latin-1 match.</summary>
    internal static byte[][] Encode(string value) => !Ascii.IsValid(value) && TryEncodeLatin1(value) is { } latin1
        ? [Encoding.UTF8.GetBytes(value), latin1]
        : [Encoding.UTF8.GetBytes(value)];

    /// <summary>Encodes a text with one byte per character. Returns null if Latin-1 and Windows-1252 lack one of them.</summary>
    internal static byte[]? TryEncodeLatin1(string text)
    {
        if (!text.AsSpan().ContainsAnyExceptInRange('\0', '\xff'))
            return Encoding.Latin1.GetBytes(text);
        var bytes = EncodingMigration.Windows1252.GetBytes(text);
        return EncodingMigration.Windows1252.GetString(bytes) == text ? bytes : null;
    }

    /// <summary>Escapes the characters that cannot appear in a request target, as UTF-8.</summary>
    public static string PercentEncode(string value) => Encoding.ASCII.GetString(PercentEncode(Encoding.UTF8.GetBytes(value)));

    /// <summary>Returns the normalized URL path that names a file or folder.</summary>
    internal static byte[] EncodeFilePath(string path) =>
        PercentEncode(Encoding.UTF8.GetBytes(path.Replace("%", "%25").Replace("?", "%3F").Replace("#", "%23")));

    /// <summary>Escapes the bytes that cannot appear in a request target.</summary>
    internal static byte[] PercentEncode(byte[] value) => value.AsSpan().ContainsAnyExceptInRange((byte)'!', (byte)'~')
        ? Encoding.ASCII.GetBytes(string.Concat(value.Select(code => code is > 0x20 and < 0x7f ? $"{(char)code}" : $"%{code:X2}")))
        : value;

    internal static bool NestsTooDeep(string pattern)
    {
        int groups = 0, classes = 0;
        for (var i = 0; i < pattern.Length && groups + classes <= MaxDepth; i++)
        {
            if (pattern[i] == '\\')
                i++;
            else if (pattern[i] == '[' && (classes == 0 || pattern[i - 1] == '-'))     // .NET nests classes: [a-z-[aeiou]]
                classes++;
            else if (pattern[i] == ']' && classes > 0 && pattern.AsSpan(0, i) is not ([.., not '\\', '['] or [.., '[', '^']))
                classes--;
            else if (pattern[i] == '(' && classes == 0)
                groups++;
            else if (pattern[i] == ')' && classes == 0)
                groups--;
        }

        return groups + classes > MaxDepth;
    }
}
