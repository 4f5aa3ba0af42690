namespace HaActors.Net.Model.Vips;

/// <summary>The effect of a track's current state on the VIPs that reference it.</summary>
/// <param name="IsFault">True if this node must not own those VIPs.</param>
/// <param name="Priority">Added to this node's priority, -253 to 253; 0 with a fault.</param>
public readonly record struct TrackEffect(bool IsFault, int Priority)
{
    /// <summary>See keepalived.conf(5).</summary>
    public const int MaxWeight = 253;

    /// <summary>See <see cref="TrackSettings.IsMaintenance"/>. False if there is no effect.</summary>
    public bool IsMaintenance { get; init; }

    /// <summary>
    /// The effect of a script, process or interface track. keepalived adds a positive weight while the track passes. Planned priorities
    /// already use the whole range up to 254, so this program instead subtracts the weight while the track fails. The priority difference
    /// between nodes is the same.
    /// </summary>
    public static TrackEffect FromResult(TrackSettings track, bool passed) => Of(track, (passed, track.Weight) switch
    {
        (true, _) => default,
        (false, 0) => new(true, 0),
        _ => new(false, -Math.Abs(track.Weight)),
    });

    /// <summary>
    /// The effect of a file track, computed as the file's number times the track's weight. <c>Reverse</c> negates the number. A product
    /// below -253 is a fault.
    /// </summary>
    public static TrackEffect FromNumber(TrackSettings track, long number)
    {
        if (track.Weight == 0)
            return Of(track, new(number != 0 != track.Reverse, 0));
        var product = Math.Clamp(number, int.MinValue, int.MaxValue) * (track.Reverse ? -track.Weight : track.Weight);
        return Of(track, product < -MaxWeight ? new(true, 0) : new(false, (int)Math.Min(product, MaxWeight)));
    }

    private static TrackEffect Of(TrackSettings track, TrackEffect effect) =>
        effect with { IsMaintenance = track.IsMaintenance && effect != default };
}
