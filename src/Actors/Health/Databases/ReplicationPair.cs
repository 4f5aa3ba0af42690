using System.Collections.Immutable;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Actors.Health.Databases;

/// <summary>
/// Recognizes writable MySQL servers that replicate from each other, so that they take turns as <see cref="SharedWriters"/>. Their
/// replication is asynchronous, so their log positions decide which may write: see <see cref="PairSuccession"/>, <see cref="PairStart"/>
/// and <see cref="PairHandover"/>. The servers remain a pair until one of them is read-only. Outlives reloads; used by one actor at a time.
/// </summary>
internal sealed class ReplicationPair(TimeProvider time)
{
    public const string BehindText = "behind the last writer";

    private readonly PairStart _start = new(time);
    private List<PairMember> _members = [];
    private WriterHistory _history = new(null, time);
    private PairHandover? _handover;
    private TimeSpan _maxLoss = RoleSettings.DefaultMaxLoss;
    private bool _isActive;
    private bool _hasUsedWriter;
    private bool _mayHaveMissedFailover = true;

    /// <summary>The rest of the time for which new sessions wait for a new writer; null if they do not.</summary>
    public TimeSpan? RemainingGap { get; private set; }

    /// <summary>The new writer, while it gets no clients.</summary>
    public string? Pending => _handover is null ? null : _history.Writer;

    /// <summary>The servers that reply; empty unless they are a pair.</summary>
    public IEnumerable<PairMember> Replying => _members.Where(member => _isActive && member.Report is not null);

    /// <summary>Whether a server must not become the writer now.</summary>
    public bool IsBehind(string server) => _isActive && Find(server) is { Fault: not PairFault.None };

    /// <summary>Returns the choice with the rules that apply to the servers, and with those that are barred.</summary>
    /// <param name="servers">The servers whose check requires a primary.</param>
    /// <param name="commandOf">Returns whether a server is drained or in maintenance, and when an operator has set it to ready.</param>
    public PrimaryChoice Update(
        BackendSettings backend,
        List<ServerSettings> servers,
        Dictionary<string, HealthMessages.ServerChecked> checks,
        PrimaryChoice choice,
        Func<ServerSettings, (bool IsWithdrawn, long ReadyAt)> commandOf)
    {
        _members = servers.ConvertAll(server => Find(server.Name) ?? new PairMember(server.Name));
        foreach (var (member, server) in _members.Zip(servers))
        {
            var (isWithdrawn, readyAt) = commandOf(server);
            member.Update(checks.GetValueOrDefault(server.Name), isWithdrawn, readyAt);
        }

        _members.ForEach(member => member.IsStopped = member.LastReport is { } report && IsStopped(report));
        _maxLoss = servers.Select(server => backend.RoleOf(server)!.MaxLoss).DefaultIfEmpty(RoleSettings.DefaultMaxLoss).Min();
        var isKnown = choice.IsPair || choice.PeerFailovers.Any(stale => stale.IsOfPair);
        _isActive = servers.Count > 0 && !_members.Exists(member => member.IsOutsider)
            && (isKnown || IsEvident(backend, servers, choice.Latest));
        var next = _isActive ? AsPair(choice) : AsOrdinary(choice);
        Follow(next.Latest, isRemembered: _history.Writer is null);
        if (!_isActive)
            return next;

        _mayHaveMissedFailover = choice.Server is null && (_mayHaveMissedFailover || !Replying.Any());
        var first = Find(next.Latest ?? servers.MinBy(server => server.Backup)!.Name);
        var isAlone = _mayHaveMissedFailover && next is { AwaitsPeers: false, PeerVotes.IsEmpty: true };
        return isAlone && first is not null ? Start(next, first) : JudgeSpares(next);
    }

    /// <summary>Holds back the clients of a new writer until it has the writes of its predecessor.</summary>
    public PrimaryChoice HandOver(PrimaryChoice choice)
    {
        if (choice.Latest != _history.Writer)
        {
            Follow(choice.Latest, isRemembered: false);
            choice = choice with { Baseline = "" };
        }

        _hasUsedWriter |= choice.Server is not null;
        RemainingGap = null;
        if (!_isActive || Find(choice.Latest) is not { } writer)
        {
            _handover = null;
            return choice;
        }

        if (_handover is { } handover)
        {
            var former = Find(handover.Former?.Writer)?.Check;
            handover.Former?.Add(former?.Last, _maxLoss);
            var isServed = choice.PeerVotes.Any(vote => vote.Server == writer.Name && vote.HasTakenOver);
            _handover = isServed || handover.IsComplete(former) ? null : handover;
            RemainingGap = choice.Server is null ? null : _handover?.RemainingPause;
        }

        if (choice.Server is not null)
            writer.SetFault(_handover is null || RemainingGap is not null ? PairFault.None : PairFault.CatchingUp, time.GetUtcNow());
        if (choice.Server is not null && _handover is null)
            choice = choice with { Baseline = _start.Record(choice.Baseline, writer, _members) };
        return choice with { Barred = choice.Barred.Remove(writer.Name), Lacking = choice.Lacking.Remove(writer.Name) };
    }

    /// <summary>Returns a server's check result as it counts for the choice.</summary>
    public HealthMessages.ServerChecked Apply(HealthMessages.ServerChecked result)
    {
        if (result.Last.Pair is null)
            return result;
        return result with { Last = _isActive ? result.Last with { Primary = null } : result.Last with { LacksStatusGrant = false } };
    }

    /// <summary>Returns a result that has passed through the choice as operators and peers see it.</summary>
    public HealthMessages.ServerChecked Describe(HealthMessages.ServerChecked result)
    {
        if (!_isActive && result.Last.Pair is null)
            return result;
        // The positions change with every check, and would make each result look new.
        var last = result.Last with { Pair = null };
        if (last.Standing == PrimaryStanding.Spare && IsBehind(result.Server))
            last = last with { Standing = PrimaryStanding.Behind, Detail = BehindText };
        else if (last.Standing is PrimaryStanding.Chosen or PrimaryStanding.Successor)
            last = last with { HasTakenOver = _isActive && _handover is null };
        return result with { Last = last };
    }

    // While a node uses a writer, the votes decide which is the latest.
    private static PrimaryChoice Adopt(PrimaryChoice choice, StalePrimary entry)
    {
        var isLater = entry.SinceUnixMs > choice.ChosenAtUnixMs && choice.PeerVotes.All(vote => vote.Server == entry.Successor)
            && (choice.Server is null || entry.BarredAtUnixMs is not null);
        return choice.Own is null || entry.Successor == choice.Latest || isLater ? choice.With(entry) : choice;
    }

    /// <summary>Changes to the rules of a primary with replicas. The barred servers become stale.</summary>
    private static PrimaryChoice AsOrdinary(PrimaryChoice choice) => !choice.IsPair ? choice : choice with
    {
        IsPair = false,
        Own = choice.Own is null ? null : choice.Own with { Term = null },
        Stale = choice.Barred.ToImmutableDictionary(each => each.Key, _ => long.MaxValue),
        Barred = [],
        Lacking = [],
        Baseline = "",
    };

    /// <summary>Changes to the rules of a pair, and adds what the peers know. Stale servers must catch up.</summary>
    private PrimaryChoice AsPair(PrimaryChoice choice)
    {
        var pair = choice.IsPair ? choice : choice with
        {
            IsPair = true,
            Claims = [],
            Stale = [],
            Barred = choice.Stale.ToImmutableDictionary(each => each.Key, _ => time.GetUtcNow().ToUnixTimeMilliseconds()),
        };
        return choice.PeerFailovers.Where(entry => entry.IsOfPair).Aggregate(pair, Adopt);
    }

    private PairMember? Find(string? server) => _members.Find(member => member.Name == server);

    // A replica that is promoted after the primary's failure is no evidence, even if both have a channel to the other.
    private bool IsEvident(BackendSettings backend, List<ServerSettings> servers, string? writer)
    {
        if (_members.Count < 2 || _members.Exists(member => member.Check is null) || (writer is not null && Find(writer)?.Report is null))
            return false;
        var known = _members.FindAll(member => member.LastReport is not null);
        return servers.Exists(server => backend.RoleOf(server)!.IsSingleWriter)
            ? known.TrueForAll(member => member.LastReport!.HasReplicated) && known.Exists(member => !member.IsStopped)
            : known.Count > 1 && known.TrueForAll(member => member.LastReport!.IsApplying == true && !member.IsStopped);
    }

    // A channel may import unrelated data. Its source is 0 until it has connected.
    private bool IsStopped(PairState report) => report.IsApplying == false
        || (report.Sources is { } sources && _members.TrueForAll(member => member.LastReport is not null)
            && !sources.Split(' ').Any(source => source == "0" || _members.Exists(other => other.LastReport!.ServerId == source)));

    /// <param name="isRemembered">True for the writer that this node used before its start, which needs no handover.</param>
    private void Follow(string? writer, bool isRemembered)
    {
        if (writer != _history.Writer)
        {
            var former = _hasUsedWriter ? _history : null;
            _handover = _isActive && !isRemembered && Find(writer) is { } member ? new PairHandover(member, former, time) : null;
            _history = new WriterHistory(writer, time);
            _hasUsedWriter = false;
            _members.ForEach(each => each.Waiver = null);
        }

        _history.Add(Find(writer)?.Check?.Last, _maxLoss);
    }

    /// <param name="first">The remembered writer, or else the server that the configuration prefers.</param>
    private PrimaryChoice Start(PrimaryChoice choice, PairMember first)
    {
        var now = time.GetUtcNow();
        foreach (var other in _members.Where(member => member != first))
        {
            var verdict = PairStart.Compare(choice, first, other);
            if (verdict == PairStart.Verdict.Resume || first is { Fault: PairFault.Diverged, IsOverruled: true })
                continue;
            if (verdict == PairStart.Verdict.Switch || other is { Fault: PairFault.Diverged, IsOverruled: true })
            {
                _hasUsedWriter = _mayHaveMissedFailover = false;
                Follow(other.Name, isRemembered: false);
                return JudgeSpares(choice with { Own = WriterElection.CreateVote(choice, other.Name, now), Baseline = "" });
            }

            var isUndecided = verdict == PairStart.Verdict.Undecided || first.Fault == PairFault.Diverged;
            _members.ForEach(member => member.SetFault(isUndecided ? PairFault.Diverged : PairFault.Trailing, now));
            return choice;
        }

        return JudgeSpares(choice);
    }

    private PrimaryChoice JudgeSpares(PrimaryChoice choice)
    {
        var now = time.GetUtcNow();
        var writer = Find(choice.Latest);
        // Without the last writer, there is nothing to catch up with.
        var keepsBars = writer is not null || choice.Latest is null;
        var ended = choice.Barred.Keys.Where(server => !keepsBars || Find(server) is null).ToList();
        choice = choice with { Barred = choice.Barred.RemoveRange(ended), Lacking = choice.Lacking.RemoveRange(ended) };
        var succession = new PairSuccession(_history, _maxLoss, time);
        foreach (var member in _members)
        {
            if (writer is null || member == writer)
                member.SetFault(choice.Latest is null && member.IsStopped ? PairFault.Stopped : PairFault.None, now);
            else
                choice = succession.Judge(choice, member);
            // A writer that has just returned resumes, because it has all writes.
            if (member != writer && member.Fault == PairFault.None && writer?.Check is { State: HealthState.GoingUp })
                member.SetFault(PairFault.Trailing, now);
        }

        return choice;
    }
}
