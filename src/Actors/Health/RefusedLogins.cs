using HaActors.Actors.Messages;
using HaActors.Net.Health;

namespace HaActors.Actors.Health;

/// <summary>
/// Keeps the servers of one backend in service that refuse the check's login while no other server admits it. The cause is then the
/// check's account or the load, and closing the port would help no client. The same goes for a last resort, such as a Galera donor.
/// </summary>
internal sealed class RefusedLogins
{
    private HashSet<string> _excused = [];
    private HashSet<string>? _usable;

    /// <param name="results">The results of the servers that may get new clients.</param>
    /// <param name="wasUsable">Whether a server was in service before the reload or upgrade that has created this object.</param>
    /// <param name="primary">The primary in use. It stays while it is full, even if a second primary admits the check.</param>
    public void Update(IReadOnlyCollection<HealthMessages.ServerChecked> results, Func<string, bool> wasUsable, string? primary = null)
    {
        _usable ??= [.. results.Select(result => result.Server).Where(wasUsable)];
        var isRefusedEverywhere = !results.Any(Passes);
        _excused = [.. results.Where(result => IsRising(result) || (IsNeeded(result) && MayServe(result))).Select(each => each.Server)];
        // After a reload that has added a role, the first results are still those of a check without one.
        var judged = results.Where(result => result.Last.Refusal?.HidesRole != false);
        _usable = [.. judged.Where(result => Apply(result).State.IsUsable()).Select(result => result.Server)];

        bool IsNeeded(HealthMessages.ServerChecked result) =>
            isRefusedEverywhere || (result.Server == primary && result.Last.Refusal?.Kind == RefusalKind.Full);
    }

    /// <summary>Returns a server's check result as it counts for the backend.</summary>
    public HealthMessages.ServerChecked Apply(HealthMessages.ServerChecked result) =>
        _excused.Contains(result.Server) ? result with { State = HealthState.Up } : result;

    private static bool Passes(HealthMessages.ServerChecked result) =>
        result.State.IsUsable() && (result.Last.Ok || result.Last.PeerCode == ProbeCode.L7OK);

    private bool IsRising(HealthMessages.ServerChecked result) => result.State == HealthState.GoingUp && _excused.Contains(result.Server);

    // A database that was in service and is full has kept its sessions. A rejected account could hide a change of role for days.
    private bool MayServe(HealthMessages.ServerChecked result) => result.Last switch
    {
        { Ok: false, Refusal.HidesRole: false } or { IsLastResort: true } => true,
        { Code: ProbeCode.L7STS, Refusal.Kind: RefusalKind.Full, Manager: ManagerOpinion.None } => _usable!.Contains(result.Server),
        // A server may delay its verdict on a password beyond the timeout.
        { Late: not LateResponse.None } => _excused.Contains(result.Server),
        _ => false,
    };
}
