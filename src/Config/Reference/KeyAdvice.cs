using HaActors.Config.Syntax;
using HaActors.Config.Values;

namespace HaActors.Config.Reference;

/// <summary>The advice in the errors about an unknown key and about a value of the wrong shape.</summary>
internal static class KeyAdvice
{
    // A longer list is not read.
    private const int MaxListedKeys = 20;

    // Beside a certain match, a weaker one only distracts.
    private const int MinAlternativeScore = 50;

    /// <summary>The keys within an unknown block can show what was meant, as in <c>tls.min-version</c>.</summary>
    public static string ForUnknownKey(string key, ConfigValue value, List<string> validKeys)
    {
        var inner = ((value as ConfigObject)?.Fields ?? []).Select(field => $"{key}.{field.Key}");
        return ForUnknownKey(inner.FirstOrDefault(path => ForeignKeys.FindExample(path, validKeys) is not null, key), validKeys);
    }

    public static string ForUnknownKey(string key, List<string> validKeys)
    {
        if (ForeignKeys.FindExample(key, validKeys) is { } example)
            return $"write {example}";
        if (ForeignKeys.FindExplanation(key, validKeys) is { } explanation)
            return explanation;

        var matches = KeySearch.FindInBlock(key, validKeys);
        var known = validKeys.Order(StringComparer.Ordinal);
        var nearest = Names.FindMostSimilar(key, known);
        if (matches is [{ IsCertain: true } best, .. var others] && best.Key != nearest)
        {
            var similar = others.FindAll(match => match.Score >= MinAlternativeScore);
            return $"write {best.Example}" + (similar.Count == 0 ? "" : $" (similar: {Join(similar)})");
        }

        // A key that merely begins with a valid one is not a typo if a key fits the whole of it.
        // Neither is one that has another first word, as connect-timeout has beside monitor-timeout.
        if (nearest is not null && (matches.Count == 0 || matches[0].Key == nearest || MayBeTypo(key, nearest)))
            return $"did you mean {nearest}?";
        if (matches.Count > 0)
            return $"similar keys: {Join(matches)}. See haactors explain KEY";
        return validKeys.Count <= MaxListedKeys
            ? $"valid keys: {string.Join(", ", known)}"
            : $"haactors explain {KeySearch.FindBlock(validKeys)} lists the valid keys";
    }

    /// <summary>Returns "; write EXAMPLE", or empty if the reference lacks the key.</summary>
    /// <param name="defaults">The paths of the blocks from which the key's block inherits.</param>
    public static string ForWrongShape(string key, string block, IEnumerable<string> defaults)
    {
        var entry = defaults.Prepend(block).Select(each => KeySearch.FindEntry(each, key)).FirstOrDefault(found => found is not null)
            ?? KeyReference.Find($"{block}.{key}").FirstOrDefault();
        return entry is null ? "" : $"; write {KeyExamples.Format(key, entry)}";
    }

    public static string ForWrongEntry(EntryKind kind) => KeyExamples.FindEntry(kind.Key) is { } entry ? $", as in {entry}" : "";

    private static bool MayBeTypo(string key, string valid) =>
        key.Length <= valid.Length + 2 && (!key.Contains('-') || key[0] == valid[0]);

    private static string Join(List<KeyMatch> matches) => string.Join("; ", matches.Select(match => match.Example));
}
