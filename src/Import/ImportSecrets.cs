using System.Collections.Immutable;
using System.Text.RegularExpressions;

namespace HaActors.Import;

/// <summary>Keeps passwords and tokens out of warnings.</summary>
internal static partial class ImportSecrets
{
    public static bool IsSecretName(string word) => SecretNamePattern().IsMatch(word);

    /// <summary>
    /// Joins a range of words, replacing secrets by asterisks. After a word such as "password" or "token", all words are hidden up to the
    /// next closing brace, <c>if</c> or <c>unless</c>.
    /// </summary>
    public static string Hide(ImmutableArray<string> words, Range range)
    {
        var isHidden = false;
        var shown = new string[words.Length];
        for (var i = 0; i < words.Length; i++)
        {
            isHidden &= words[i] is not ("}" or "if" or "unless");
            var name = SecretNamePattern().Match(words[i]);
            shown[i] = isHidden ? "***" : name.Groups["value"] is { Success: true } value ? words[i][..value.Index] + "***" : words[i];
            isHidden |= name.Success || (i == 1 && words is ["stats", "auth", ..] or ["setenv" or "presetenv", ..]);
        }

        return string.Join(' ', shown[range]);
    }

    [GeneratedRegex(@"(?:password|[-_]pass|authorization|secret|token|[-_]key|^key|^(?-i:AUTH))(?:\)?$|[:= ](?<value>.+))",
        RegexOptions.IgnoreCase | RegexOptions.Singleline)]
    private static partial Regex SecretNamePattern();
}
