using HaActors.Actors.Messages;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Actors.Health;

/// <summary>
/// Recognizes writable MySQL servers that replicate from each other, so that they take turns as <see cref="SharedWriters"/>. Their
/// replication is asynchronous, so a server is barred while it lacks the writer's data, and a new writer first applies what it has
/// received. The servers remain a pair until one of them is read-only.
/// </summary>
internal sealed class ReplicationPair(TimeProvider time)
{
    // All nodes close the former writer's sessions within this time. It is shorter than a session waits for a paused pool.
    private static readonly TimeSpan HandoverGap = TimeSpan.FromSeconds(1);

    // A server counts as current while it is this far behind, in addition to the interval of its probes.
    private static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(2);

    // The last report of each server that has replied; null for one that cannot belong to a pair.
    private readonly Dictionary<string, PairState?> _reports = [];
    private readonly HashSet<string> _returned = [];        // by an operator, and not caught up since
    private readonly HashSet<string> _behind = [];
    private Dictionary<string, HealthMessages.ServerChecked> _results = [];
    private WriterHistory _history = new(null, time);
    private Handover? _handover;
    private bool _isActive;

    /// <summary>The rest of the time for which new sessions wait for a new writer; null if they do not.</summary>
    public TimeSpan? RemainingGap { get; private set; }

    /// <summary>The new writer, if it gets no clients because it still lacks its predecessor's writes after the gap.</summary>
    public string? CatchingUp { get; private set; }

    /// <summary>The spare servers that reply, and are barred or do not replicate.</summary>
    public List<(string Server, bool IsStopped, bool IsBarred)> Faults { get; } = [];

    /// <summary>Whether a server must not become the writer now.</summary>
    public bool IsBehind(string server) => _behind.Contains(server);

    /// <summary>Returns the choice with the rules that apply to the servers, and with those that are barred.</summary>
    /// <param name="servers">The servers whose check requires a primary.</param>
    /// <param name="readyAtOf">Returns when an operator has set a server to ready.</param>
    public PrimaryChoice Update(
        BackendSettings backend,
        List<ServerSettings> servers,
        Dictionary<string, HealthMessages.ServerChecked> checks,
        PrimaryChoice choice,
        Func<string, long> readyAtOf)
    {
        _results = servers.Where(server => checks.ContainsKey(server.Name)).ToDictionary(each => each.Name, each => checks[each.Name]);
        foreach (var removed in _reports.Keys.Except(_results.Keys).ToList())
            _reports.Remove(removed);
        foreach (var (server, result) in _results.Where(each => each.Value.Last is { Ok: true } or { Code: ProbeCode.L7ROLE }))
            _reports[server] = result.Last.Pair;

        var isKnown = choice.IsPair || choice.PeerFailovers.Any(stale => stale.BarredAtUnixMs is not null);
        _isActive = servers.Count > 0 && !_reports.ContainsValue(null) && (isKnown || IsEvident(backend, servers, choice.Latest));
        var next = _isActive ? choice.AsPair(time.GetUtcNow()) : choice.AsOrdinary();
        var hasWritten = Follow(next.Latest);
        _behind.Clear();
        Faults.Clear();
        if (!_isActive)
            return next;

        // Without the last writer, there is nothing to catch up with.
        var spares = servers.FindAll(server => server.Name != next.Latest);
        var hasWriter = next.Latest is null || spares.Count < servers.Count;
        var barred = next.Barred.Where(bar => hasWriter && spares.Exists(server => server.Name == bar.Key)).ToDictionary();
        _returned.IntersectWith(spares.Select(server => server.Name));
        foreach (var server in spares)
        {
            var hasMissedWrites = choice.IsPair ? hasWritten && IsAway(server.Name) : _history.HasWrites;
            if (hasMissedWrites)
            {
                barred.TryAdd(server.Name, time.GetUtcNow().ToUnixTimeMilliseconds());
                _returned.Remove(server.Name);
                _history.MarkMissed(server.Name);
            }

            Judge(server.Name, Tolerance + (backend.CheckOf(server)?.Inter ?? TimeSpan.Zero), barred, readyAtOf(server.Name));
        }

        return next with { Barred = [.. barred] };
    }

    /// <summary>Holds back the clients of a new writer until it has the writes of its predecessor.</summary>
    public PrimaryChoice HandOver(PrimaryChoice choice, Func<string, long> readyAtOf)
    {
        if (choice.Latest != _history.Writer)
            Follow(choice.Latest);
        RemainingGap = null;
        CatchingUp = null;
        if (!_isActive || choice.Latest is not { } writer)
            return choice;

        if (_handover is { } handover)
        {
            var former = _results.GetValueOrDefault(handover.Former)?.Last;
            var lacksWrites = ReportOf(writer) is { } report && readyAtOf(writer) <= handover.StartUnixMs && !handover.IsForced
                && (report.HasBacklog || (handover.HadWrites && former?.Pair is { Written: [_, ..] last } && !report.Covers(last)));
            var left = HandoverGap - time.GetElapsedTime(handover.Start);
            if (left > TimeSpan.Zero && (lacksWrites || former is { Ok: true } or { Refusal: not null }))
                RemainingGap = left;
            else if (lacksWrites)
                CatchingUp = writer;
            else
                _handover = null;
        }

        return choice with { Barred = choice.Barred.Remove(writer) };
    }

    /// <summary>Returns a server's check result as it counts for the backend.</summary>
    public HealthMessages.ServerChecked Apply(HealthMessages.ServerChecked result)
    {
        if (result.Last.Pair is null)
            return result;
        return result with { Last = _isActive ? result.Last with { Primary = null } : result.Last with { LacksStatusGrant = false } };
    }

    private PairState? ReportOf(string? server) => _results.GetValueOrDefault(server ?? "")?.Last.Pair;

    private bool IsAway(string server) =>
        _results.GetValueOrDefault(server) is { State: HealthState.Down, Last: { Pair: null, Refusal: null, IsOwnLinkDown: false } };

    // A replica that is promoted after the primary's failure is no evidence, even if both have a channel to the other.
    private bool IsEvident(BackendSettings backend, List<ServerSettings> servers, string? writer)
    {
        if (_results.Count < servers.Count || servers.Count < 2 || (writer is not null && ReportOf(writer) is null))
            return false;
        var reports = _reports.Values.OfType<PairState>().ToList();
        return servers.Exists(server => backend.RoleOf(server)!.IsSingleWriter)
            ? reports.TrueForAll(report => report.HasReplicated) && reports.Exists(report => !IsStopped(report))
            : reports.Count > 1 && reports.TrueForAll(report => report.IsApplying == true && !IsStopped(report));
    }

    // A channel may import unrelated data. Its source is 0 until it has connected.
    private bool IsStopped(PairState report) => report.IsApplying == false
        || (report.Sources is { } sources && _reports.Count == _results.Count
            && !sources.Split(' ').Any(source => source == "0" || _reports.Values.Any(other => other?.ServerId == source)));

    /// <returns>True if the writer has taken writes since the last call, or may have.</returns>
    private bool Follow(string? writer)
    {
        if (writer != _history.Writer)
        {
            _handover = _isActive && _history.Writer is { } former && writer is not null
                ? new Handover(former, time.GetTimestamp(), time.GetUtcNow().ToUnixTimeMilliseconds(), _history.HasWrites)
                {
                    IsForced = _returned.Contains(writer) && ReportOf(writer)?.IsApplying == false,
                }
                : null;
            _history = new WriterHistory(writer, time);
        }

        return _history.Add(_results.GetValueOrDefault(writer ?? "")?.Last);
    }

    private void Judge(string server, TimeSpan tolerance, Dictionary<string, long> barred, long readyAt)
    {
        var report = ReportOf(server);
        var isStopped = report is not null && IsStopped(report);
        var lag = report is null ? TimeSpan.Zero : _history.MeasureLag(report);
        if (isStopped)
            _history.MarkMissed(server);
        if (isStopped || lag > RoleSettings.DefaultMaxLag)
        {
            if (!_returned.Contains(server))
                barred.TryAdd(server, time.GetUtcNow().ToUnixTimeMilliseconds());
        }
        else if (report is not null && _history.IsCurrent(server, report, tolerance))
        {
            barred.Remove(server);
            _returned.Remove(server);
        }

        if (barred.TryGetValue(server, out var barredAt) && readyAt > barredAt)
        {
            barred.Remove(server);
            _returned.Add(server);
        }

        // A drained writer waits for a current successor. After a crash, the remaining lag is what the database has not replicated.
        if (barred.ContainsKey(server) || (lag > tolerance && ReportOf(_history.Writer) is not null && !_returned.Contains(server)))
            _behind.Add(server);
        if (report is not null && (isStopped || barred.ContainsKey(server)))
            Faults.Add((server, isStopped, barred.ContainsKey(server)));
    }

    /// <param name="HadWrites">False if the former writer's position may stem from before the replication was set up.</param>
    private sealed record Handover(string Former, long Start, long StartUnixMs, bool HadWrites)
    {
        /// <summary>True if an operator has returned a successor that does not replicate.</summary>
        public bool IsForced { get; init; }
    }
}
