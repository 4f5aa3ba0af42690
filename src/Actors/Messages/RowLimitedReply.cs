using HaActors.Actors.Model;

namespace HaActors.Actors.Messages;

/// <summary>A reply that lists bans, stick entries or sessions, of which a node may have millions.</summary>
public abstract record RowLimitedReply : INodeMessage
{
    /// <summary>Bounds the size of a reply and the time that an actor spends on it.</summary>
    public const int MaxRows = 10_000;

    /// <summary>True if more than <see cref="MaxRows"/> rows match the query.</summary>
    public bool IsTruncated { get; init; }

    /// <summary>The warning for the operator, or null if the listing is complete.</summary>
    public string? Warning => IsTruncated ? $"The list is incomplete: only {MaxRows} rows are shown." : null;
}
