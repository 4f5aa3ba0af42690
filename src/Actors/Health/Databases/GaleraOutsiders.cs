using HaActors.Actors.Messages;
using HaActors.Net.Health;
using HaActors.Net.Model;

namespace HaActors.Actors.Health.Databases;

/// <summary>
/// Keeps the writes of one backend in the Galera cluster of its last writer. A server that runs without Galera, or that has bootstrapped
/// a cluster of its own, is writable too, but the cluster would never get its writes. Without a writer, the largest cluster counts.
/// </summary>
internal sealed class GaleraOutsiders(TimeProvider time)
{
    private readonly HashSet<string> _members = [];

    // These have run beside the cluster. They stay out even if it fails, until they join it or restart.
    private readonly HashSet<string> _outsiders = [];

    // When each server first reported another view. The probes of one cluster differ for a moment after each change.
    private Dictionary<string, long> _apartSince = [];
    private HashSet<string> _waiting = [];
    private string? _writer;

    /// <summary>The servers that get no writes, without those in maintenance.</summary>
    public IReadOnlyList<string> Barred { get; private set; } = [];

    /// <summary>When to compare the views again; null while they agree.</summary>
    public TimeSpan? RemainingWait { get; private set; }

    /// <param name="servers">The servers whose check requires a primary.</param>
    /// <param name="writer">The last writer of this node or a peer.</param>
    /// <param name="isExcluded">Whether an operator has taken a server out.</param>
    public void Update(
        BackendSettings backend,
        List<ServerSettings> servers,
        Dictionary<string, HealthMessages.ServerChecked> checks,
        string? writer,
        Func<ServerSettings, bool> isExcluded)
    {
        var results = servers.Select(server => server.Name).Where(checks.ContainsKey).ToDictionary(name => name, name => checks[name].Last);
        // An operator or a peer has chosen another cluster.
        if (writer != _writer && writer is not null && !_members.Contains(writer))
        {
            _members.Clear();
            _outsiders.Clear();
        }

        _writer = writer;
        _members.RemoveWhere(server => !results.TryGetValue(server, out var last) || HasLeft(last));
        _outsiders.RemoveWhere(server =>
            !results.TryGetValue(server, out var last) || last is { IsPortClosed: true } or { Code: ProbeCode.L7ROLE });
        var views = results.Where(each => each.Value.Galera?.View is not null).ToDictionary(each => each.Key, each => each.Value.Galera!);
        if (!_members.Any(views.ContainsKey) && (results.Count == servers.Count || views.ContainsKey(writer ?? "")))
            FindCluster(views, results);
        var settleTime = servers.Select(backend.CheckOf).Max(check => (2 * check?.Inter) + check?.EffectiveTimeout);
        CompareViews(views, results, settleTime ?? TimeSpan.Zero);

        var inService = servers.Where(server => !isExcluded(server)).Select(server => server.Name).ToList();
        var hasSyncedMember = inService.Exists(server => _members.Contains(server) && views.GetValueOrDefault(server)?.CanCommit == true);
        _waiting = hasSyncedMember ? [.. views.Keys.Except(_members)] : [];
        Barred = inService.TrueForAll(_outsiders.Contains) ? [] : inService.FindAll(_outsiders.Contains);
    }

    /// <summary>Returns a server's check result as it counts for the backend.</summary>
    public HealthMessages.ServerChecked Apply(HealthMessages.ServerChecked result)
    {
        var last = result.Last;
        if (Barred.Contains(result.Server))
        {
            last = last.Ok ? last with { Code = ProbeCode.L7STS, Detail = "writable, but outside the writer's Galera cluster" } : last;
            last = last with { Primary = null, Galera = null, Pair = null, Refusal = null, IsLastResort = false, Late = LateResponse.None };
            return result with { State = HealthState.Down, Last = last };
        }

        if (!_waiting.Contains(result.Server) || last.Galera is not { CanCommit: true } galera)
            return result;
        last = last with { Galera = galera with { CanCommit = false }, IsLastResort = false };
        return result with { State = result.State.IsUsable() ? HealthState.GoingUp : result.State, Last = last };
    }

    private static bool IsAlone(ProbeResult result) => result is { Galera: null, Primary: not null };

    private static bool HasLeft(ProbeResult result) => IsAlone(result) || result is { IsPortClosed: true } or { Galera.View: null };

    private static bool Agree(GaleraState first, GaleraState second) => first.View == second.View && first.Members == second.Members;

    private string? FindAnchor(Dictionary<string, GaleraState> views, IEnumerable<string> servers) =>
        servers.Where(views.ContainsKey).MaxBy(server => (server == _writer, views[server].Members.Count(character => character == ',')));

    private void FindCluster(Dictionary<string, GaleraState> views, Dictionary<string, ProbeResult> results)
    {
        var isWriterAlone = _writer is not null && results.TryGetValue(_writer, out var last) && IsAlone(last);
        if (isWriterAlone || FindAnchor(views, views.Keys.Except(_outsiders)) is not { } anchor)
            return;
        _members.Clear();
        _members.Add(anchor);
    }

    private void CompareViews(Dictionary<string, GaleraState> views, Dictionary<string, ProbeResult> results, TimeSpan settleTime)
    {
        var before = _apartSince;
        _apartSince = [];
        RemainingWait = null;
        if (FindAnchor(views, _members) is not { } anchor)
            return;

        // A writer that is cut off reports its old view for some seconds, which still lists the members of the new one.
        var listed = views[anchor].Members.Split(',');
        var agreeing = views.Where(each => _members.Contains(each.Key))
            .Where(each => each.Key == anchor || listed.Contains(each.Value.Members.Split(',').ElementAtOrDefault(each.Value.Index)))
            .Select(each => each.Value).ToList();
        _outsiders.UnionWith(results.Where(each => IsAlone(each.Value)).Select(each => each.Key));
        foreach (var (server, view) in views)
        {
            if (agreeing.Exists(member => Agree(member, view)))
            {
                _members.Add(server);
                _outsiders.Remove(server);
                continue;
            }

            _apartSince[server] = before.GetValueOrDefault(server, time.GetTimestamp());
            var left = settleTime - time.GetElapsedTime(_apartSince[server]);
            if (left > TimeSpan.Zero)
            {
                RemainingWait = left;
                continue;
            }

            _members.Remove(server);
            _outsiders.Add(server);
        }
    }
}
