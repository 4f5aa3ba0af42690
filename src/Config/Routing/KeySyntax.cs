using HaActors.Net.Model;
using HaActors.Proxy.Rules;

namespace HaActors.Config.Routing;

/// <summary>Parses the key of a limit, tracked rate or stick table that is a text with variables.</summary>
internal static class KeySyntax
{
    /// <summary>Returns the text for <see cref="TextKey"/>; null unless the words are <c>[raw] TEXT</c> with a variable.</summary>
    /// <exception cref="FormatException">A variable is invalid, or not available to this kind of rule.</exception>
    public static string? Parse(string[] words, RuleKind kind)
    {
        if (words is not ([_] or ["raw", _]) || !words[^1].Contains("%[", StringComparison.Ordinal))
            return null;
        var text = (ActionSyntax.ForBackend with { Kind = kind }).ValidateTemplate(words[^1]);
        return words.Length == 2 ? TextKey.RawPrefix + text : text;
    }

    /// <summary>Splits a line at its <c>if</c> or <c>unless</c>. The condition is empty if there is none.</summary>
    public static (string Before, string Condition) SplitCondition(string line)
    {
        var words = RuleTokenizer.Scan(line);
        var at = RuleTokenizer.FindCondition(words);
        if (at >= words.Length - 1)
            return (line, "");
        var condition = line[words[at + 1].Index..];
        return (line[..words[at].Index].TrimEnd(), words[at].Value == "unless" ? $"not ( {condition} )" : condition);
    }
}
