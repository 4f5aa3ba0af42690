using HaActors.Actors.Findings;

namespace HaActors.Host.Alerts;

/// <summary>
/// Knows the VIPs that wait for their first owner: all at a node's very first start, and later those that a reload adds. They have no
/// clients yet, so their first election is not an outage. Times are Unix milliseconds.
/// </summary>
internal sealed class NewVips
{
    // A VIP that takes longer has a fault.
    private const long MaxElectionMilliseconds = 60_000;

    // Until when each VIP may lack an owner; 0 once it has had one. Null before the first status.
    private Dictionary<string, long>? _deadlines;

    /// <param name="hasRunBefore">True if the history shows that this node has run.</param>
    public void Update(StatusReport status, bool hasRunBefore, long now)
    {
        var ofUnknown = _deadlines is null && hasRunBefore ? 0 : now + MaxElectionMilliseconds;
        _deadlines = status.Observations.Vips.DistinctBy(vip => vip.Name).ToDictionary(
            vip => vip.Name, vip => vip.Owner.Length > 0 ? 0 : _deadlines?.GetValueOrDefault(vip.Name, ofUnknown) ?? ofUnknown);
    }

    public bool IsFirstElection(Finding cause, long now) =>
        cause.Kind == FindingKinds.NoOwner && now < _deadlines?.GetValueOrDefault(cause.Subjects[0]);
}
