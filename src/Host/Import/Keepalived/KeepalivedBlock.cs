using System.Collections.Immutable;

namespace HaActors.Host.Import.Keepalived;

/// <summary>A keepalived statement and the contents of its braces. The file itself is a block whose head has no meaning.</summary>
/// <param name="Inner">Empty for a plain statement.</param>
internal sealed record KeepalivedBlock(Statement Head, ImmutableArray<KeepalivedBlock> Inner)
{
    public string Keyword => Head.Keyword;

    /// <summary>Returns the last nested statement with the keyword, or null.</summary>
    public KeepalivedBlock? Last(string keyword) => Inner.LastOrDefault(inner => inner.Keyword == keyword);

    /// <summary>Returns the arguments of the last nested statement with the keyword; empty if there is none.</summary>
    public string Value(string keyword) => Last(keyword) is { } found ? string.Join(' ', found.Head.Arguments) : "";
}
