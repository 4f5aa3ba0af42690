using HaActors.Actors.Alerts;
using HaActors.Actors.Model.Alerts;

namespace HaActors.Host.Admin.Alerts;

/// <summary>
/// Decides when this node sends which message. Every node runs one. Each waits a little longer than the sender before it, and sends only
/// what the shared table lacks, so no election is needed and a node that is left alone still sends. Performs no I/O.
/// </summary>
internal sealed class IncidentTracker(string node, AlertTable table, TimeProvider time)
{
    private const int MaxSites = 20;

    // The table must never drop an open entry, which would be sent again.
    private const int MaxOpen = AlertTable.MaxEntries / 2;
    private const int MaxPerMessage = MaxOpen / 2;

    private static readonly TimeSpan RejoinTime = TimeSpan.FromMinutes(2);

    private readonly long _started = time.GetTimestamp();
    private readonly Dictionary<string, CauseHistory> _histories = [];
    private Dictionary<string, AlertEntry> _entries = [];
    private TimeSpan _now;
    private TimeSpan _delay;
    private TimeSpan _stagger;
    private TimeSpan? _lastCutOff;
    private TimeSpan _nextCutOffAttempt;

    private IEnumerable<AlertEntry> Open => _entries.Values.Where(entry => entry.State == AlertState.Open);

    /// <summary>Returns the message that is due, or null. The caller writes its entries to the table.</summary>
    public Alert? Update(AlertView view, TimeSpan delay)
    {
        _now = time.GetElapsedTime(_started);
        if (IsRejoining(view) || (view.IsCutOff && _now < _nextCutOffAttempt))
        {
            Reset();
            return null;
        }

        _delay = delay;
        _stagger = Math.Clamp(view.Senders.IndexOf(node), 0, 5) * delay / 5;
        _entries = table.Read();
        var failovers = _entries.Values.Where(entry => entry.State == AlertState.Unsent).Select(ToCause);
        var causes = view.Causes.Concat(failovers).ToDictionary(cause => cause.Key);
        UpdateHistories(causes);
        return FindAlert(causes.Values) ?? FindRecovery(view.Senders);
    }

    /// <summary>Forgets what this node has seen, so that each cause must last for the delay again.</summary>
    public void Reset() => _histories.Clear();

    /// <summary>Makes the attempts of a node that is cut off rare, because one that meets the return of its network is outdated.</summary>
    public void Postpone() => _nextCutOffAttempt = _now + (10 * _delay);

    private static AlertCause ToCause(AlertEntry failover) => new(failover.Key, IsBad: false, failover.Text, "haactors events")
    {
        Sites = failover.Sites.Split(' ', StringSplitOptions.RemoveEmptyEntries),
        Timing = failover.Count >= CauseHistory.FlappingCount ? CauseTiming.Slow : CauseTiming.Normal,
    };

    // A node whose network has just returned still takes the others for dead.
    private bool IsRejoining(AlertView view)
    {
        var isRejoining = !view.IsCutOff && _now - _lastCutOff < RejoinTime;
        if (view.IsCutOff)
            _lastCutOff = _now;
        else if (view.Senders.Count > 1)
            _lastCutOff = null;
        return isRejoining;
    }

    private void UpdateHistories(Dictionary<string, AlertCause> causes)
    {
        var current = causes.Keys.Concat(Open.Select(entry => entry.Key)).ToHashSet();
        foreach (var key in current)
            _histories.TryAdd(key, new CauseHistory(_now));
        foreach (var (key, history) in _histories)
        {
            history.Update(causes.GetValueOrDefault(key), _now, _delay);
            if (!current.Contains(key) && _now - history.LastSeen > CauseHistory.SeriesDelays * _delay)
                _histories.Remove(key);
        }
    }

    private Alert? FindAlert(IEnumerable<AlertCause> causes)
    {
        var unsent = causes.Where(cause => EntryOf(cause) is not { State: AlertState.Open } open || (cause.IsBad && !open.IsBad)).ToList();
        if (!unsent.Exists(IsDue) || Open.Count() >= MaxOpen)
            return null;

        // Causes that began at about the same time are one incident. After a failover, even a slow one is no planned work.
        var hasFailover = unsent.Exists(IsFailover);
        var minAge = (AlertCause cause) => (hasFailover ? _delay : CauseHistory.WaitOf(cause, _delay)) / 3;
        var together = unsent.Where(cause => IsDue(cause) || IsFailover(cause) || AgeOf(cause) >= minAge(cause))
            .Take(MaxPerMessage).ToList();
        foreach (var failover in together.Where(IsFailover))
            _histories.Remove(failover.Key);
        return CreateMessage(AlertEvent.Alert, together.ConvertAll(ToEntry), together[0].Command);
    }

    private Alert? FindRecovery(List<string> senders)
    {
        if (!senders.Contains(node))
            return null;

        // A cause may be visible only to the node that sent it.
        var own = Open.Where(entry => entry.Node == node || !senders.Contains(entry.Node))
            .Where(entry => !_histories[entry.Key].IsFlapping).ToList();
        if (!own.Exists(entry => AbsenceOf(entry) >= _delay + _stagger))
            return null;

        var ended = own.Where(entry => AbsenceOf(entry) >= _delay / 3)
            .Select(entry => entry with { State = AlertState.Closed, Node = node });
        return CreateMessage(AlertEvent.Recovery, [.. ended], AlertCauses.StatusCommand);
    }

    private bool IsDue(AlertCause cause)
    {
        var isFlapping = _histories[cause.Key].IsFlapping && EntryOf(cause)?.State is null or AlertState.Closed;
        return AgeOf(cause) >= CauseHistory.WaitOf(cause, _delay) + _stagger || isFlapping;
    }

    private AlertEntry? EntryOf(AlertCause cause) => _entries.GetValueOrDefault(cause.Key);

    private bool IsFailover(AlertCause cause) => EntryOf(cause)?.State == AlertState.Unsent;

    private TimeSpan AgeOf(AlertCause cause)
    {
        var history = _histories[cause.Key];
        return _now - (EntryOf(cause)?.State == AlertState.Open ? history.BadSince ?? _now : history.Since);
    }

    private TimeSpan AbsenceOf(AlertEntry entry) => _now - _histories[entry.Key].LastSeen;

    private AlertEntry ToEntry(AlertCause cause)
    {
        if (IsFailover(cause))
            return _entries[cause.Key] with { State = AlertState.Closed, Node = node };

        var history = _histories[cause.Key];
        // Flapping is only a warning, so that an outage which lasts is still sent as an escalation.
        var isBad = cause.IsBad && (!history.IsFlapping || _now - history.BadSince >= _delay);
        var text = history.IsFlapping && !isBad ? $"flapping, {history.Appearances} times so far: {cause.Text}" : cause.Text;
        return new AlertEntry(cause.Key, AlertState.Open, node, isBad, text, string.Join(' ', cause.Sites.Take(MaxSites)));
    }

    private Alert CreateMessage(AlertEvent kind, List<AlertEntry> entries, string command) =>
        new(kind, node, time.GetUtcNow(), entries, command)
        {
            StillOpen = [.. Open.ExceptBy(entries.Select(entry => entry.Key), entry => entry.Key)],
        };
}
