namespace HaActors.Embedded.HoconText;

/// <summary>
/// Limits on the cost of one Parse call, so that a hostile file cannot exhaust the stack or memory. The values are not based on
/// measurements; a hand-written file uses less than 1% of each.
/// </summary>
internal static class Limits
{
    /// <summary>Applies to the length of one text, and to the characters and values of the tree after substitution.</summary>
    public const int MaxCharacters = 16 * 1024 * 1024;

    /// <summary>Applies to nested objects and arrays, and to the elements of a path.</summary>
    public const int MaxDepth = 128;

    public const int MaxIncludeDepth = 32;

    /// <summary>The number of values that may be visited while resolving substitutions.</summary>
    public const int MaxResolveSteps = 1_000_000;
}
