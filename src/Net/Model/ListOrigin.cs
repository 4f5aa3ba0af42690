using System.Collections.Immutable;

namespace HaActors.Net.Model;

/// <summary>The source of a condition that reads list files, so that their entries can be changed at run time.</summary>
/// <param name="Key">The words of the condition, joined by <see cref="Separator"/>. Conditions with equal keys change together.</param>
public sealed record ListOrigin(string Key, ImmutableArray<string> Files)
{
    public const char Separator = '\0';

    /// <summary>If the files are empty: the part of the message that an entry would be compared with. Otherwise null.</summary>
    public HttpSubject? Subject { get; init; }
}
