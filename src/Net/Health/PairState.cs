using System.Globalization;

namespace HaActors.Net.Health;

/// <summary>
/// A writable MySQL or MariaDB server's report on its own replication, as in a pair whose servers replicate from each other. Positions
/// are written as <c>LOG=OFFSET</c> and separated by spaces, so that equal reports compare equal.
/// </summary>
public sealed record PairState(string ServerId)
{
    /// <summary>True if an SQL thread runs; null if the server hides that.</summary>
    public bool? IsApplying { get; init; }

    /// <summary>The IDs of the servers whose changes an SQL thread applies, separated by spaces; null if the server hides them.</summary>
    public string? Sources { get; init; }

    /// <summary>False if nothing suggests that it has ever been a replica.</summary>
    public bool HasReplicated { get; init; }

    /// <summary>True while it has received changes that it has not applied yet.</summary>
    public bool HasBacklog { get; init; }

    /// <summary>Its latest own write, as a GTID, as a position in its binary log, or both. Empty if unknown.</summary>
    public string Written { get; init; } = "";

    /// <summary>How far it has applied the writes of other servers.</summary>
    public string Applied { get; init; } = "";

    /// <summary>Whether it has applied all that another server had <see cref="Written"/>. False if that is unknown.</summary>
    public bool Covers(string written) => Parse(written).Any(
        position => position.Offset == 0 || Parse(Applied).Any(own => own.Log == position.Log && own.Offset >= position.Offset));

    private static IEnumerable<(string Log, long Offset)> Parse(string positions)
    {
        foreach (var position in positions.Split(' '))
        {
            if (position.Split('=') is [var log, var text] && long.TryParse(text, CultureInfo.InvariantCulture, out var offset))
                yield return (log, offset);
        }
    }
}
