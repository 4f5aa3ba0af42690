using System.Collections.Immutable;

namespace HaActors.Net.Model;

/// <summary>The source of a condition that reads list files, so that their entries can be changed at run time.</summary>
/// <param name="Key">Conditions with equal words have equal keys, and change together.</param>
/// <param name="Words">The condition as it was written.</param>
/// <param name="KeyFiles">The files that are maps, of which only the keys count (<c>-M</c>).</param>
/// <param name="ReadsMap">True if one of its converters is a map.</param>
public sealed record ListOrigin(
    string Key, ImmutableArray<string> Words, ImmutableArray<string> Files, ImmutableArray<string> KeyFiles, bool ReadsMap)
{
    /// <summary>If the files are empty: the part of the message that an entry would be compared with. Otherwise null.</summary>
    public HttpSubject? Subject { get; init; }
}
