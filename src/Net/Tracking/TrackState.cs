using HaActors.Net.Model.Vips;

namespace HaActors.Net.Tracking;

/// <summary>The current state of a track.</summary>
/// <param name="IsPending">
/// The first probe has not completed. Until then a track with weight 0 counts as a fault, so that the node does not take a VIP before the
/// track has been checked.
/// </param>
/// <param name="Detail">A short description of the last result.</param>
/// <param name="Timestamp"><see cref="TimeProvider.GetTimestamp"/> of the last change of the effect.</param>
public sealed record TrackState(TrackSettings Settings, bool IsPending, TrackEffect Effect, string Detail, long Timestamp)
{
    public string Name => Settings.Name;

    /// <summary>True if the track neither causes a fault nor changes the priority.</summary>
    public bool IsGood => Effect == default;
}
