using HaActors.Config;

namespace HaActors.Host.Admin.StatsSocket;

/// <summary>A command of the stats socket.</summary>
/// <param name="Usage">The command's keywords, followed by its arguments in brackets.</param>
/// <param name="Meaning">Shown by <c>help</c>.</param>
/// <param name="Level">The lowest access level that may run it.</param>
/// <param name="Run">Receives the words after the keywords.</param>
internal sealed record StatsSocketCommand(
    string Usage, string Meaning, PbmLevel Level, Func<string[], StatsSocketSessionState, Task<string>> Run)
{
    /// <summary>The command's keywords.</summary>
    public string[] Name { get; } = [.. Usage.Split(' ').TakeWhile(word => word[0] is not ('[' or '<' or '@'))];

    /// <summary>True if HAProxy 2.6 runs it at a lower level. A refusal then names the key for the level.</summary>
    public bool IsStricterThanHaproxy { get; init; }

    /// <summary>Called instead of <see cref="Run"/> if its line or payload has not arrived whole.</summary>
    public Action<string[]>? Skip { get; init; }

    public bool Matches(string[] words) => words.Length >= Name.Length && words.AsSpan(0, Name.Length).SequenceEqual(Name);
}
