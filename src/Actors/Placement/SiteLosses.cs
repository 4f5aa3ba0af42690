using HaActors.Actors.Cluster;
using HaActors.Actors.Model;
using HaActors.Actors.Serving;
using HaActors.Net.Model;

namespace HaActors.Actors.Placement;

/// <summary>
/// Times how long a node has been unable to serve a backend of a site or service that another node serves. Nodes detect the failure and
/// the return of a server, and a database's switchover, at different moments. So a difference counts against an owner only after every
/// node's check has had time to agree. Every node keeps its own times, so a new leader does not start from zero.
/// Owned by the planner actor.
/// </summary>
internal sealed class SiteLosses(TimeProvider time)
{
    // For the reports to arrive.
    private static readonly TimeSpan ReportDelay = TimeSpan.FromSeconds(1);

    // Also the time for a folder, which a deployment replaces on one node after the other.
    private static readonly TimeSpan MinSettleTime = TimeSpan.FromSeconds(5);

    private Dictionary<(string Node, string Backend), TimeSpan> _settlesAt = [];
    private HashSet<(string Node, string Backend)> _settled = [];

    /// <summary>The losses that have lasted long enough to move a VIP.</summary>
    public IReadOnlySet<(string Node, string Backend)> Settled => _settled;

    /// <summary>The time until <see cref="Observe"/> has to be called again; null if no loss is waiting.</summary>
    public TimeSpan? NextDue { get; private set; }

    /// <returns>The nodes that had no settled loss before, and have one now.</returns>
    public List<string> Observe(NodeConfiguration settings, ClusterSnapshot snapshot)
    {
        var now = time.GetElapsedTime(0);
        var map = ServiceMap.Of(settings);
        var before = _settled.Select(loss => loss.Node).ToHashSet();
        var losses = SiteComparison.Applies(settings) ? new SiteComparison(settings, snapshot).FindLosses() : [];
        _settlesAt = losses.ToDictionary(
            loss => loss, loss => _settlesAt.TryGetValue(loss, out var due) ? due : now + SettleTimeOf(map.FindBackend(loss.Backend)!));
        _settled = [.. _settlesAt.Where(loss => loss.Value <= now).Select(loss => loss.Key)];
        NextDue = _settlesAt.Values.Where(due => due > now).Min(due => (TimeSpan?)(due - now));
        return [.. _settled.Select(loss => loss.Node).Except(before)];
    }

    /// <summary>The time after which all nodes have seen a change of the backend's servers.</summary>
    public static TimeSpan SettleTimeOf(BackendSettings backend) => backend.Servers
        .Select(server => (backend.CheckOf(server)?.LongestReaction() ?? TimeSpan.Zero) + ReportDelay).Append(MinSettleTime).Max();
}
