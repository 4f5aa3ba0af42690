using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json.Serialization;
using HaActors.Net.Discovery;

namespace HaActors.Actors.Intent;

/// <summary>
/// The value of one <see cref="IntentKey"/>: a last-writer-wins register. Property names are JSON keys on disk and on the wire.
/// </summary>
/// <param name="Value">Empty for a tombstone, which keeps an older value from returning.</param>
/// <param name="Stamp">Milliseconds since 1970, and always greater than the stamp of the value that the writer replaced.</param>
/// <param name="Node">The node that received the command.</param>
/// <param name="Seen">
/// For each node, the latest write to this key that the writer had seen. This information shows whether this entry deliberately replaces
/// another value or conflicts with it.
/// </param>
public sealed record IntentEntry(string Kind, string Subject, string Value, long Stamp, string Node, ImmutableArray<IntentWrite> Seen)
{
    private const int MaxTextLength = 300;

    // The limit on the nodes in Seen; the oldest are dropped first. A cluster only reaches it if its node names change often.
    private const int MaxSeen = 16;

    [JsonIgnore]
    public IntentKey Key => new(Kind, Subject);

    /// <summary>Whether an entry from a file or a peer can be used.</summary>
    [JsonIgnore]
    public bool IsValid =>
        Kind is { Length: > 0 and <= MaxTextLength } && Subject is { Length: <= MaxTextLength } && Value is { Length: <= MaxTextLength }
        && Node is { Length: <= MaxTextLength }
        && Seen is { IsDefault: false, Length: <= MaxSeen }
        && Seen.All(write => write?.Node is not null)
        && Stamp >= 0 && Stamp < DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();

    /// <summary>False if this release knows the entry's kind and the value is not valid for that kind.</summary>
    [JsonIgnore]
    public bool HasValidValue => Value.Length == 0 || Kind switch
    {
        IntentKey.ServerState => Value is "ready" or "drain" or "maint",
        IntentKey.AddedServer or IntentKey.ServerAddress => ServerEntry.TryParse(Value) is not null,
        IntentKey.FrontendState or IntentKey.AddressState => Value is "ready" or "drain",
        IntentKey.ServerWeight or IntentKey.AddressWeight =>
            int.TryParse(Value, CultureInfo.InvariantCulture, out var weight) && weight is >= 0 and <= 256,
        _ => true,
    };

    /// <summary>Creates the entry that supersedes <paramref name="previous"/>, even if this node's clock is behind.</summary>
    public static IntentEntry CreateNext(IntentEntry? previous, IntentKey key, string value, long nowUnixMs, string node)
    {
        ImmutableArray<IntentWrite> seen = previous is null
            ? []
            : [.. previous.Seen.Prepend(new IntentWrite(previous.Node, previous.Stamp)).DistinctBy(write => write.Node).Take(MaxSeen)];
        return new IntentEntry(key.Kind, key.Subject, value, Math.Max(nowUnixMs, (previous?.Stamp ?? 0) + 1), node, seen);
    }

    /// <summary>A total order, so all nodes choose the same entry in whatever order they receive them.</summary>
    public bool Supersedes(IntentEntry other) =>
        Stamp != other.Stamp ? Stamp > other.Stamp : string.CompareOrdinal(ToCanonicalString(), other.ToCanonicalString()) > 0;

    /// <summary>
    /// True if this entry has a different value from <paramref name="loser"/> and was written by a node that had not seen that entry.
    /// </summary>
    public bool ConflictsWith(IntentEntry loser) =>
        Value != loser.Value && Node != loser.Node && !Seen.Any(write => write.Node == loser.Node && write.Stamp >= loser.Stamp);

    private string ToCanonicalString() => $"{Node} {Value} {string.Join(' ', Seen)}";
}

/// <summary>Identifies an earlier <see cref="IntentEntry"/> of the same key.</summary>
public sealed record IntentWrite(string Node, long Stamp);
