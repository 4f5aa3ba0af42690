using System.Collections.Immutable;

namespace HaActors.Import.Haproxy.Syntax;

/// <summary>The options <c>acme</c> and <c>domains</c> of a certificate. Unlike most of its other options, they refuse no client.</summary>
internal static class AcmeOptions
{
    public static ImmutableArray<string> RemoveFrom(ImmutableArray<string> words) =>
        Find(words, "acme") is null ? words : [.. words.Where((_, i) => !IsName(words, i) && !IsName(words, i - 1))];

    public static string? Find(ImmutableArray<string> words, string name) => words.SkipWhile(word => word != name).ElementAtOrDefault(1);

    private static bool IsName(ImmutableArray<string> words, int at) => at >= 0 && words[at] is "acme" or "domains";
}
