using Akka.Actor;
using HaActors.Actors.Cluster;
using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Model.Alerts;
using HaActors.Actors.Replication;
using HaActors.Actors.Serving;
using HaActors.Net.Redundancy;

namespace HaActors.Actors.Alerts;

/// <summary>
/// Replicates the <see cref="AlertTable"/>, and adds this node's unplanned takeovers and replaced writers to it, because those may leave
/// no trace in the status. One per node, created by the guardian. The host decides what to send.
/// </summary>
internal sealed class AlertActor : ReplicatedTableActor<AlertEntry>
{
    // The previous owner's report, which has its reason, can arrive after its last advert.
    private static readonly TimeSpan ReportDelay = TimeSpan.FromSeconds(2);

    private readonly string _node;
    private readonly AlertTable _table;
    private readonly IncidentTable _incidents;
    private readonly ActiveSettings _settings;
    private readonly Action<AlertEntry[]> _onChanged;

    // By VIP: the last owner that was seen while this node was not the Master.
    private readonly Dictionary<string, (string Node, bool IsLeaving)> _owners = [];
    private readonly HashSet<string> _owned = [];
    private readonly List<(string From, VipMessages.VipStateChanged Change)> _takeovers = [];
    private ClusterSnapshot _snapshot = ClusterSnapshot.Empty(Context.Self.Path.Address);

    public AlertActor(ReplicationContext context, AlertTable table, IncidentTable incidents, ActiveSettings settings)
        : base("alerts", context)
    {
        var self = Self;
        _node = context.Node;
        _table = table;
        _incidents = incidents;
        _settings = settings;
        _onChanged = entries => self.Tell(new TableChanged(entries));
        Receive<TableChanged>(OnTableChanged);
        Receive<VipMessages.VipStateChanged>(OnVipStateChanged);
        Receive<EventMessages.LockedWriterReplaced>(replaced => ReplacedWriterNotice.Add(table, replaced, _node, settings.Effective));
        Receive<ReviewTakeovers>(_ => OnReviewTakeovers());
        Receive<IncidentMessages.GetSilences>(_ => Sender.Tell(new IncidentMessages.SilenceList(
            [.. table.Read().Values.Where(entry => entry.Reason == AlertReason.Silence && entry.Until > table.Now)])));
    }

    public static Props Props(ReplicationContext context, AlertTable table, IncidentTable incidents, ActiveSettings settings) =>
        Akka.Actor.Props.Create(() => new AlertActor(context, table, incidents, settings));

    protected override void PreStart()
    {
        _table.Changed += _onChanged;
        SilenceRecorder.Record(ReadAll(), _incidents, ServiceMap.Of(_settings.Effective));
    }

    protected override void PostStop() => _table.Changed -= _onChanged;

    protected override IEnumerable<AlertEntry> ReadAll() => _table.Read().Values;

    protected override void Merge(IReadOnlyList<AlertEntry> entries) => _table.Merge(entries);

    protected override void OnSnapshot(ClusterSnapshot snapshot)
    {
        _snapshot = snapshot;
        foreach (var (vip, owner) in snapshot.Owners().Where(each => each.Value != _node && !_owned.Contains(each.Key)))
            _owners[vip] = (owner, snapshot.IsDrainedOrStopping(owner));
        foreach (var removed in _owners.Keys.Except(_settings.Effective.Vips.Select(vip => vip.Name)).ToList())
            _owners.Remove(removed);
    }

    private void OnTableChanged(TableChanged changed)
    {
        Publish(changed.Entries);
        SilenceRecorder.Record(changed.Entries, _incidents, ServiceMap.Of(_settings.Effective));
    }

    private void OnVipStateChanged(VipMessages.VipStateChanged change)
    {
        // A reload that changes a VIP closes it, and a new election follows.
        if (change.IsShutDown)
            _owners.Remove(change.Vip);
        if (change.State != VipState.Master)
        {
            _owned.Remove(change.Vip);
        }
        else if (_owned.Add(change.Vip) && _owners.Remove(change.Vip, out var previous) && !previous.IsLeaving)
        {
            _takeovers.Add((previous.Node, change));
            if (_takeovers.Count == 1)
                Timers.StartSingleTimer(nameof(ReviewTakeovers), new ReviewTakeovers(), ReportDelay);
        }
    }

    private void OnReviewTakeovers()
    {
        var settings = _settings.Effective;
        var unplanned = _takeovers.Select(each => (each.From, each.Change.Vip, Fault: FindFault(each.From, each.Change)))
            .Where(each => each.Fault is not null).ToList();
        _takeovers.Clear();
        if (unplanned.Count == 0)
            return;

        var map = ServiceMap.Of(settings);
        var vips = unplanned.Select(each => each.Vip).ToHashSet();
        var sites = settings.Sites.Where(site => map.FrontendsOf(site.Id).SelectMany(map.VipsOf).Any(vip => vips.Contains(vip.Name)));
        var causes = NameList.Format(unplanned.Select(each => $"{each.From} {each.Fault}"), 3);
        var action = vips.Overlaps(_owned) ? "took over" : "briefly took over";
        var text = $"{_node} {action} {NameList.Format(vips)}, because {causes}";
        var notice = new AlertEntry($"failover {_node}", AlertState.Unsent, _node, IsBad: false, $"failover: {text}", "")
        {
            Nodes = [.. unplanned.Select(each => each.From).Distinct()],
            Command = "haactors events",
        };
        if (settings.Alerts.HasTargets)
            _table.AddNotice(notice.WithSites(sites.Select(site => site.Name)));

        var moved = map.Entries.Where(entry => entry.Frontends.SelectMany(map.VipsOf).Any(vip => vips.Contains(vip.Name)));
        var time = _incidents.Now - (long)ReportDelay.TotalMilliseconds;
        var failover = Incident.At(IncidentKind.Failover, $"vip {vips.First()}", _node, time, text, moved.Select(entry => entry.Name));
        _incidents.Write(failover with { Nodes = notice.Nodes.Add(_node) });
    }

    /// <summary>Returns what was wrong with the previous owner, or null if the move was planned.</summary>
    private string? FindFault(string owner, VipMessages.VipStateChanged change)
    {
        if (_snapshot.IsDrainedOrStopping(owner))
            return null;
        if (change.OwnerDied)
            return "stopped responding";
        if (_snapshot.Reports.GetValueOrDefault(owner) is not { } report || _snapshot.Pins.GetValueOrDefault(change.Vip) == _node)
            return null;
        if (report.Load?.Idle.Contains(change.Vip) == true)
            return "has a failed link or track";

        var check = new ServiceCheck(_settings.Effective, _snapshot);
        return FaultsOf(owner).Except(_snapshot.Reports.ContainsKey(_node) ? FaultsOf(_node) : []).FirstOrDefault();

        // Configurations differ during a rollout, and failed requests move nothing.
        IEnumerable<string> FaultsOf(string node) =>
            from fault in check.FindFaults(node)
            where fault.Vips.Contains(change.Vip)
            where fault.Kind is not (FaultKind.Lagging or FaultKind.Incomplete or FaultKind.Revision or FaultKind.Requests)
            select fault.Text;
    }

    private sealed record TableChanged(AlertEntry[] Entries) : INodeMessage;

    private sealed record ReviewTakeovers : INodeMessage;
}
