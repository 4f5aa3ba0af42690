using System.Globalization;
using HaActors.Actors.Alerts;
using HaActors.Actors.Findings;
using HaActors.Actors.Model;
using HaActors.Actors.Model.Alerts;
using HaActors.Net.Common;
using HaActors.Net.Model.Alerts;
using HaActors.Net.Status;

namespace HaActors.Host.Alerts;

/// <summary>
/// Compares the findings with the alert table, and decides which alerts open, change and end. Every node runs one. Each waits a little
/// longer than the sender before it, so no election is needed and a node that is left alone still decides. Performs no I/O.
/// </summary>
internal sealed class IncidentTracker(string node, AlertTable table, TimeProvider time)
{
    public const int MaxTextLength = 1000;

    private const string Repeatedly = "repeatedly: ";

    // The table must never drop an open entry, which would be sent again.
    private const int MaxOpen = AlertTable.MaxEntries / 2;
    private const int MaxPerMessage = MaxOpen / 2;

    private static readonly TimeSpan RejoinTime = TimeSpan.FromMinutes(2);

    private readonly long _started = time.GetTimestamp();
    private readonly Dictionary<string, CauseHistory> _histories = [];
    private readonly ClientFailures _failures = new();
    private readonly SiteCauses _siteCauses = new();
    private readonly SiteRecoveries _siteRecoveries = new();
    private SiteClocks _siteClocks = new();
    private Dictionary<string, AlertEntry> _entries = [];
    private AlertSettings _settings = AlertSettings.None;
    private AlertView _view = null!;
    private AlertAudience _audience = null!;
    private TimeSpan _now;
    private TimeSpan _stagger;
    private TimeSpan? _lastCutOff;

    /// <summary>True while a node whose network has just returned still takes the others for dead.</summary>
    public bool IsRejoining { get; private set; }

    private TimeSpan Delay => _settings.Delay;

    private TimeSpan Window => CauseHistory.WindowOf(Delay);

    private IEnumerable<AlertEntry> Open => _entries.Values.Where(entry => entry.State == AlertState.Open);

    private IEnumerable<AlertEntry> Notices => _entries.Values.Where(entry => entry.State == AlertState.Unsent);

    /// <summary>Writes the entries that are due to the table.</summary>
    public void Update(AlertView view, AlertSettings settings, AlertAudience audience)
    {
        _now = time.GetElapsedTime(_started);
        _entries = table.Read();
        (_view, _settings) = (view, settings);
        _audience = audience;
        _stagger = Math.Clamp(view.Senders.IndexOf(node), 0, 5) * Delay / 5;

        // A node that is cut off reports only that, unless it knows that the others had failed before. The outage may be total.
        var isCutOff = view.CutOffFrom.Any(other => OpenEntryOf(AlertView.KeyOfNode(other)) is null);
        if (isCutOff)
        {
            var text = $"{node} has lost its network, and cannot tell whether the other nodes serve";
            (_view, _settings) = (AlertView.OfOwnFault(node, text, AlertTiming.Normal), settings with { MinLevel = AlertLevel.Warning });
        }

        UpdateRejoining(isCutOff);
        if (IsRejoining)
        {
            Reset();
            return;
        }

        var silences = new Silences(_entries.Values, table.Now);
        _view = DegradedSites.AddCauses(_siteCauses.Split(_view, _entries.Values, silences), _view.Status, audience.Targets, _entries);
        UpdateHistories();
        List<AlertEntry> notices = isCutOff ? [] : [.. Notices];
        var muted = notices.FindAll(notice => silences.Covers(notice) || settings.MinLevel == AlertLevel.Bad);
        var messages = FindAlerts([.. _view.Causes.Where(cause => !silences.Covers(cause))], [.. notices.Except(muted)]);
        messages.AddRange(FindEnds());
        messages.AddRange(FindSiteRecoveries(messages));
        var addressed = messages
            .Select(entry => audience.Address(entry with { ConcernsAll = isCutOff }, _entries.GetValueOrDefault(entry.Key)));
        List<AlertEntry> entries = [.. addressed, .. muted.Select(Close)];
        if (entries.Count > 0)
            table.Write(entries.Select(entry => entry with { Node = node }));
    }

    /// <summary>Forgets what this node has seen, so that each cause must last for the delay again.</summary>
    public void Reset()
    {
        _histories.Clear();
        _siteClocks = new();
    }

    private static AlertEntry Close(AlertEntry notice) => notice with { State = AlertState.Closed, Reason = AlertReason.Notice };

    private void UpdateRejoining(bool isCutOff)
    {
        IsRejoining = !isCutOff && _now - _lastCutOff < RejoinTime;
        if (isCutOff)
            _lastCutOff = _now;
        else if (_view.Senders.Count > 1)
            _lastCutOff = null;
    }

    private void UpdateHistories()
    {
        _failures.Update(_view, _now);
        _siteClocks.Update(_view, Open, _settings, table.Now);
        _siteCauses.Sent.ForEach(key => _histories.Remove(key));
        var causes = _view.Causes.ToDictionary(cause => cause.Key);
        var current = causes.Keys.Concat(Open.Select(entry => entry.Key)).ToHashSet();
        foreach (var key in current)
            _histories.TryAdd(key, new CauseHistory(_now));
        foreach (var (key, history) in _histories)
        {
            var open = OpenEntryOf(key);
            history.Update(causes.GetValueOrDefault(key) ?? FindRenamedCause(open), open, _failures, _now, Delay);

            // A site has its own recovery, and must not return to the alert with the next message.
            history.Unavailable.RemoveWhere(_view.WorkedAt.ContainsKey);
            if (!current.Contains(key) && _now - history.LastSeen > Window)
                _histories.Remove(key);
        }
    }

    // Release 0.5 had other keys for these causes. Its alert ends with the cause that has replaced it.
    private Finding? FindRenamedCause(AlertEntry? open)
    {
        if (open is not { Sequence: 0 })
            return null;

        string[] kinds = open.Key.Split(' ')[0] switch
        {
            "requests" => [ProblemKind.FailedRequests.GetName(), ProblemKind.OnlyErrors.GetName()],
            "backend" => [FindingKinds.NoServer],
            "disk" => [ProblemKind.Disk.GetName()],
            _ => [],
        };
        return _view.Causes.FirstOrDefault(cause => kinds.Contains(cause.Kind));
    }

    private List<AlertEntry> FindAlerts(List<Finding> causes, List<AlertEntry> notices)
    {
        var changes = causes.Select(cause => AddSiteTimes(cause, FindChange(cause))).OfType<Change>().ToList();
        if (Open.Count() >= MaxOpen)
            changes.RemoveAll(change => OpenEntryOf(change.Entry.Key) is null);
        var due = changes.FindAll(change => change.Age >= change.Wait + _stagger);
        if (due.Count == 0 && !notices.Exists(IsDue))
            return [];

        // The errors of a bot must not turn a hiccup into a critical alert, or split an outage that is still spreading.
        if (notices.Count == 0 && due.TrueForAll(change => change.IsFailingShare))
            changes.RemoveAll(change => !change.IsFailingShare);

        // Causes that began at about the same time are one incident. After a failover or a crash, even a slow one is no planned work.
        var together = changes.Where(change => change.Age >= (notices.Count > 0 && change.Wait > Delay ? Delay : change.Wait) / 3);
        return [.. together.Take(MaxPerMessage).Select(change => AssignKey(change.Entry)), .. notices.Select(Close)];
    }

    private Change? AddSiteTimes(Finding cause, Change? change)
    {
        if (change is not { Entry.IsBad: true } || cause.Problem != ProblemKind.FailedRequests)
            return change;
        if (_siteClocks.GetAge(cause) is var age && age > change.Age)
            change = change with { Age = age };
        var total = _siteClocks.GetRepeatedTime(cause);
        if (change.Age >= change.Wait + _stagger || total < change.Wait + _stagger)
            return change;
        var text = PrintableText.Truncate(Repeatedly + cause.For(Audience.Operator).Text, MaxTextLength);
        return change with { Age = total, Entry = change.Entry with { Text = text } };
    }

    private AlertEntry AssignKey(AlertEntry entry) => SiteAlertKey.IsUnsent(entry.Key)
        ? entry with { Key = SiteAlertKey.Create(entry.ListSites()[0], entry.Key, key => OpenEntryOf(key) is not null) }
        : entry;

    private List<AlertEntry> FindSiteRecoveries(List<AlertEntry> messages)
    {
        TimeSpan? wait = _view.Senders.Contains(node) ? Delay + _stagger : null;
        var recoveries = _siteRecoveries.Find(_view, [.. Open], messages, wait, _now, table.Now);
        table.Merge(_siteRecoveries.Amended.Select(entry => entry with { Node = node }));
        return recoveries;
    }

    // The age is read from the entry, because a node that keeps crashing never runs for a whole delay.
    private bool IsDue(AlertEntry notice)
    {
        var isRepeated = notice.Count - Math.Max(1, notice.Unreported) + 1 >= CauseHistory.SeriesLength;
        var age = AgeOf(notice.Since > 0 ? notice.Since : notice.Stamp);
        return age >= (isRepeated ? CauseHistory.SlowDelays * Delay : Delay) + _stagger;
    }

    /// <summary>Returns the entry that the table should have for a cause, or null if it has a current one.</summary>
    private Change? FindChange(Finding cause)
    {
        var history = _histories[cause.Key];
        var wait = CauseHistory.WaitOf(cause, Delay);
        var isBad = cause.Level == StatusLevel.Bad;
        var levelAge = _now - history.LevelSince;
        if (OpenEntryOf(cause.Key) is not { } open)
            return FindRepeatedOutage(cause, history, wait) ?? FindBeginning(cause, history, wait);
        if (!open.IsBad && !isBad)
            return null;
        if (!open.IsBad)
            return FindRepeatedOutage(cause, history, wait) ?? new(Describe(cause, DateBack(cause, history.LevelSince)), levelAge, wait);
        if (!isBad)
            return HasEased(cause, open) ? new(Describe(cause, open.Since) with { Reason = AlertReason.Eased }, levelAge, Delay) : null;
        if (history.HasLapsed)
            return new(Describe(cause, StartOf(history.Since)), levelAge, wait);

        // Further sites get one message per delay, so that no neighbour holds them back. Other frontends wait for longer.
        if (history.SpreadSince is { } spread)
        {
            var wider = Describe(cause, open.Since).WithSites(history.Unavailable.Union(cause.Unavailable).Union(open.ListSites()));
            var addsSite = cause.Unavailable.Except(open.ListSites()).Any(_view.WorkedAt.ContainsKey);
            if (addsSite || _audience.AddsTarget(wider, open) || AgeOf(open.Stamp) >= CauseHistory.SlowDelays * Delay + _stagger)
                return new(wider, _now - spread, Delay);
        }

        if (_settings.Reminder > TimeSpan.Zero && AgeOf(open.Stamp) >= _settings.Reminder + _stagger)
            return new(Describe(cause, open.Since) with { Reason = AlertReason.Reminder }, levelAge, Delay);
        return null;
    }

    /// <summary>Returns the alert for outages that are each shorter than the delay, once their sum has reached it.</summary>
    private Change? FindRepeatedOutage(Finding cause, CauseHistory history, TimeSpan wait)
    {
        var failed = history.Failed;
        if (cause.Level != StatusLevel.Bad || failed.Total < wait || failed.First >= history.LevelSince)
            return null;
        var entry = Describe(cause, StartOf(failed.First));
        var age = new[] { failed.Total, _now - history.LevelSince }.Max();
        return new(entry with { Text = Repeatedly + entry.Text }, age, wait);
    }

    private Change? FindBeginning(Finding cause, CauseHistory history, TimeSpan wait)
    {
        var entry = Describe(cause, DateBack(cause, history.Since));
        if (_settings.MinLevel == AlertLevel.Bad)
            return entry.IsBad ? new(entry, _now - history.LevelSince, wait) : null;

        // The time of a warning does not turn a restart in which no client has failed into an outage.
        var age = _now - (entry.IsBad && history.Failed.Total == TimeSpan.Zero ? history.LevelSince : history.Since);
        var present = history.Present;
        if (present.Total < Window / 4 || present.First >= history.Since || age >= wait)
            return new(entry, age, wait);

        // No series of deployments keeps a server away for this long, even if no client has failed.
        return new(entry with { IsBad = false, Text = Repeatedly + entry.Text, Since = StartOf(present.First) }, present.Total, Window / 4);
    }

    private bool HasEased(Finding cause, AlertEntry open) =>
        MayEnd(open) && !cause.NeedsRequest && !_view.Unserved.Overlaps(UnavailableOf(open));

    private List<AlertEntry> FindEnds()
    {
        // A warning that keeps returning stays open until the series has ended.
        var absent = Open.Where(entry => MayEnd(entry) && AbsenceOf(entry) >= Delay / 3)
            .Where(entry => entry.IsBad || _histories[entry.Key].AlertCount < CauseHistory.SeriesLength || AbsenceOf(entry) >= Window);
        List<AlertEntry> ended = [];
        foreach (var entry in absent)
        {
            var history = _histories[entry.Key];
            var outcome = _view.OutcomeOf(history.Latest?.Key ?? entry.Key, entry.Nodes, ListAwaited(entry), NeedsRequest(entry));
            outcome = ServerOutcomes.Verify(outcome, entry, _view.Status);
            if (outcome == Outcome.Unconfirmed)
                history.LastUnconfirmed = _now;
            if (outcome is Outcome.Recovered or Outcome.Withdrawn or Outcome.Removed)
                ended.Add(DescribeEnd(entry, outcome));
            else if (outcome == Outcome.Unconfirmed && AbsenceOf(entry) >= Delay && _now - history.EntrySince >= Delay)
                history.HasLapsed = true;
        }

        return ended.Exists(entry => AbsenceOf(entry) >= Delay + _stagger) ? ended : [];
    }

    // A site that has another open outage does not hold back the recovery of the others.
    private IEnumerable<string> ListAwaited(AlertEntry open)
    {
        var alerted = _view.Causes.Where(cause => OpenEntryOf(cause.Key) is { IsBad: true }).SelectMany(cause => cause.Unavailable);
        return UnavailableOf(open).Except(alerted).ToList() is [_, ..] rest ? rest : UnavailableOf(open);
    }

    // A cause may be visible only to the node that sent it. Requests, however, go to whichever node owns their VIP now.
    private bool MayEnd(AlertEntry open) =>
        _view.Senders.Contains(node) && (open.Node == node || !_view.Senders.Contains(open.Node) || NeedsRequest(open));

    private bool NeedsRequest(AlertEntry open) => _histories[open.Key].Latest?.NeedsRequest ?? open.NeedsRequest;

    private IEnumerable<string> UnavailableOf(AlertEntry open) =>
        open.IsBad ? open.ListSites().Union(_histories[open.Key].Unavailable) : [];

    private AlertEntry? OpenEntryOf(string key) => _entries.GetValueOrDefault(key) is { State: AlertState.Open } open ? open : null;

    private TimeSpan AbsenceOf(AlertEntry entry) => _now - _histories[entry.Key].LastSeen;

    private TimeSpan AgeOf(long unixMilliseconds) => TimeSpan.FromMilliseconds(table.Now - unixMilliseconds);

    private long StartOf(TimeSpan moment) => table.Now - (long)(_now - moment).TotalMilliseconds;

    // Visitors have been waiting for a while when a hang is proven.
    private long DateBack(Finding cause, TimeSpan noticed)
    {
        var start = StartOf(noticed);
        var lead = DateTimeOffset.TryParse(cause.Since, CultureInfo.InvariantCulture, out var at) ? start - at.ToUnixTimeMilliseconds() : 0;
        return cause.Problem == ProblemKind.FailedRequests && lead is > 0 and <= IncidentRecorder.MaxRequestLead ? start - lead : start;
    }

    private AlertEntry Describe(Finding cause, long since)
    {
        var isBad = cause.Level == StatusLevel.Bad;
        var text = cause.For(Audience.Operator).Text;
        var entry = new AlertEntry(cause.Key, AlertState.Open, node, isBad, PrintableText.Truncate(text, MaxTextLength), "")
        {
            Since = since,
            Command = cause.Command,
            Nodes = cause.Nodes,
            NeedsRequest = cause.NeedsRequest,
            FailsService = _view.Services.Overlaps(cause.Unavailable),
        };
        return entry.WithSites(isBad ? cause.Unavailable : cause.Affected);
    }

    private AlertEntry DescribeEnd(AlertEntry open, Outcome outcome)
    {
        var history = _histories[open.Key];
        var served = open.ListSites().Union(UnavailableOf(open)).Where(site => !_view.Unserved.Contains(site));
        return open.WithSites(served) with
        {
            State = AlertState.Closed,
            Reason = outcome switch
            {
                Outcome.Removed => AlertReason.Removed,
                Outcome.Withdrawn => AlertReason.Withdrawn,
                _ => AlertReason.Recovered,
            },
            Until = StartOf(new[] { history.LastSeen, history.LastUnconfirmed }.Max()),
            Command = null,
        };
    }

    /// <param name="Age">How long the change has lasted.</param>
    /// <param name="Wait">How long it must last.</param>
    private sealed record Change(AlertEntry Entry, TimeSpan Age, TimeSpan Wait)
    {
        public bool IsFailingShare => Entry.Key.StartsWith("failing ", StringComparison.Ordinal);
    }
}
