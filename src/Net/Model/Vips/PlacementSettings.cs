namespace HaActors.Net.Model.Vips;

/// <summary>The <c>ha.placement</c> block: damping for VIP moves. It never delays a VIP that has no owner.</summary>
public sealed record PlacementSettings
{
    /// <summary>How long the cluster must be stable before the leader plans VIP moves, 0-1 min.</summary>
    public TimeSpan HoldDown { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>The maximum number of moves away from live, healthy owners per <see cref="MoveInterval"/>, 1-10000.</summary>
    public int MaxMoves { get; init; } = 20;

    /// <summary>The period to which <see cref="MaxMoves"/> applies, from 100 ms to 1 hour.</summary>
    public TimeSpan MoveInterval { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// If true, a VIP is moved back to its home node even if there is no other reason to move it. If false, it returns only when it has to
    /// move anyway.
    /// </summary>
    public bool ReturnHome { get; init; }

    /// <summary>
    /// The number of unplanned changes at which a node or VIP counts as flapping, 0-100; 0 disables detection. The weight of each change
    /// decays according to <see cref="FlapHalfLife"/>.
    /// </summary>
    public int FlapThreshold { get; init; } = 3;

    /// <summary>The time in which the flap score of a node or VIP decays by half, from 1 second to 1 day.</summary>
    public TimeSpan FlapHalfLife { get; init; } = TimeSpan.FromMinutes(1);
}
