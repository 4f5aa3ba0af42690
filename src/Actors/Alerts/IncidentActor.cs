using Akka.Actor;
using HaActors.Actors.Cluster;
using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Model.Alerts;
using HaActors.Actors.Replication;

namespace HaActors.Actors.Alerts;

/// <summary>
/// Replicates the <see cref="IncidentTable"/>, and adds this node's changes of the configuration to it. One per node, created by the
/// guardian. The host records the findings.
/// </summary>
internal sealed class IncidentActor : ReplicatedTableActor<Incident>
{
    private const int MaxNames = 3;

    // Snapshots arrive every second after a change, and otherwise every five.
    private static readonly TimeSpan QuietInterval = TimeSpan.FromSeconds(3);

    // The event that names the operator follows the reload after the watch of the rollout.
    private static readonly TimeSpan MaxRolloutTime = TimeSpan.FromMinutes(3);

    private readonly ReplicationContext _context;
    private readonly IncidentTable _table;
    private readonly Action<Incident[]> _onChanged;
    private long _snapshotAt;
    private SettingsChanged? _pending;      // until the worker has accepted it
    private Incident? _edit;
    private string? _hashBeforeEdit;

    public IncidentActor(ReplicationContext context, IncidentTable table)
        : base("incidents", context)
    {
        var self = Self;
        _context = context;
        _table = table;
        _onChanged = entries => self.Tell(new TableChanged(entries));
        Receive<TableChanged>(changed => Publish(changed.Entries));
        Receive<EventMessages.CommandExecuted>(OnCommand);
        Receive<TrafficMessages.ListenersReady>(_ => RecordEdit());
        Receive<IncidentMessages.GetHistory>(_ => Sender.Tell(new IncidentMessages.History(table.Read(), table.Now)));
    }

    public static Props Props(ReplicationContext context, IncidentTable table) =>
        Akka.Actor.Props.Create(() => new IncidentActor(context, table));

    protected override void PreStart() => _table.Changed += _onChanged;

    protected override void PostStop() => _table.Changed -= _onChanged;

    protected override IEnumerable<Incident> ReadAll() => _table.Read();

    protected override bool IsValid(Incident entry) => entry.IsValid();

    protected override void Merge(IReadOnlyList<Incident> entries) => _table.Merge(entries);

    protected override void OnSnapshot(ClusterSnapshot snapshot)
    {
        if (_context.Time.GetElapsedTime(_snapshotAt) < QuietInterval)
            _table.OnClusterChanged();
        _snapshotAt = _context.Time.GetTimestamp();
    }

    protected override void OnSettingsChanged(SettingsChanged changed)
    {
        _table.OnClusterChanged();

        // A reload that the worker rejects is undone at once.
        if (changed.Next.Revision == _pending?.Previous.Revision)
        {
            _pending = null;
            return;
        }

        RecordEdit();
        _pending = changed;
    }

    private void RecordEdit()
    {
        if (_pending is not { } changed)
            return;
        _pending = null;

        // All sites share their frontends.
        var names = ServiceMap.Of(changed.Next).Entries.Concat(ServiceMap.Of(changed.Previous).Entries)
            .Where(entry => entry.Backends.Any(changed.Backends.Names.Contains) || changed.Frontends.Names.Contains(entry.Name))
            .Select(entry => entry.Name).ToList();
        var subject = names.Count == 0 ? "the configuration" : $"the configuration of {NameList.Format(names, MaxNames)}";
        var undoesEdit = _hashBeforeEdit is not null && changed.Next.Fingerprint?.Hash == _hashBeforeEdit
            && changed.Previous.Fingerprint?.Hash != _hashBeforeEdit;
        _hashBeforeEdit = undoesEdit ? null : changed.Previous.Fingerprint?.Hash;
        var text = undoesEdit ? $"{subject} was rolled back" : $"{subject} changed";
        _edit = Incident.At(IncidentKind.Edit, changed.Next.Fingerprint?.Hash ?? "", _context.Node, _table.Now, text, names);
        _table.Write(_edit);
    }

    private void OnCommand(EventMessages.CommandExecuted command)
    {
        if (command.Subject != "config" || _edit is not { } edit)
            return;
        if (_table.Now - edit.Start < MaxRolloutTime.TotalMilliseconds)
            _table.Write(edit with { OperatorCause = $"{edit.Cause}: {command.Text}", Version = 1 });
        _edit = null;
    }

    private sealed record TableChanged(Incident[] Entries) : INodeMessage;
}
