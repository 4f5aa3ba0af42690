using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace HaActors.Config.Mailboxes;

/// <summary>Finds the first words of a map's lines that no login can match. Their users would stay on the default server.</summary>
internal static partial class MapNames
{
    // RFC 5322 section 3.2.3 allows these only in quotes. A backslash stays, for DOMAIN\user.
    private const string Punctuation = ":;,<>()[]\"";

    // Default-ignorable code points that Unicode counts as letters or marks.
    private const string Fillers = "\u034F\u115F\u1160\u3164\uFE0E\uFE0F\uFFA0";

    /// <param name="name">A user or <c>@DOMAIN</c>.</param>
    /// <returns>The rule that it breaks, or null.</returns>
    public static string? FindFault(string name)
    {
        foreach (var character in name.EnumerateRunes())
        {
            if (IsInvisible(character))
                return $"matches no login, because its name has the invisible character U+{character.Value:X4}; type the name again";
            if (IsPunctuation(character))
                return $"matches no login, because its name has '{character}'; write \"USER HOST\", with one user in each line";
        }

        var at = name.LastIndexOf('@');
        if (at >= 0 && (!Domain().IsMatch(name.AsSpan(at + 1)) || name.Contains("@@", StringComparison.Ordinal)))
            return "matches no login, because its @ is not followed by a domain such as example.com";
        return name[0] is '.' or '\'' or '/' ? $"matches no login, because it begins with {name[0]}; write a user or @DOMAIN" : null;
    }

    private static bool IsInvisible(Rune character) => Rune.IsControl(character) || Rune.IsWhiteSpace(character)
        || Rune.GetUnicodeCategory(character) == UnicodeCategory.Format || Has(Fillers, character);

    // Word processors replace quotes and hyphens.
    private static bool IsPunctuation(Rune character) => Has(Punctuation, character)
        || Rune.GetUnicodeCategory(character) is UnicodeCategory.InitialQuotePunctuation or UnicodeCategory.FinalQuotePunctuation
        || (!character.IsAscii && Rune.GetUnicodeCategory(character) == UnicodeCategory.DashPunctuation);

    private static bool Has(string characters, Rune character) => character.IsBmp && characters.Contains((char)character.Value);

    [GeneratedRegex(@"^[\w-]+(\.[\w-]+)*\z")]
    private static partial Regex Domain();
}
