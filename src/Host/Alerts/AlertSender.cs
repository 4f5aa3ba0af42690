using HaActors.Actors.Alerts;
using HaActors.Actors.Findings;
using HaActors.Net.Model.Alerts;
using HaActors.Net.Status;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Alerts;

/// <summary>One node's part in the alerts: it updates the table from the findings, and delivers the table to the targets.</summary>
internal sealed class AlertSender(string node, AlertTable table, NodeProblems problems, TimeProvider time, ILogger logger)
{
    private readonly IncidentTracker _tracker = new(node, table, time);
    private Dictionary<string, AlertOutbox> _outboxes = [];
    private AlertSettings? _settings;

    public void Poll(AlertView view, AlertSettings settings, IReadOnlyList<AlertTarget> targets)
    {
        UpdateOutboxes(targets);
        if (settings != _settings)
        {
            foreach (var outbox in _outboxes.Values)
                outbox.OnSettingsChanged();
        }

        _settings = settings;
        var audience = new AlertAudience(targets, view.Causes, table);
        audience.Extend();
        _tracker.Update(view, settings, audience);

        // The others have probably reported what this node could not deliver.
        if (_tracker.IsRejoining)
            return;
        var outages = view.Causes.Where(cause => cause.Level == StatusLevel.Bad).Select(cause => cause.Key).ToHashSet();
        foreach (var target in targets)
            _outboxes[target.Name].Poll(target, view.Senders.IndexOf(node), outages);
    }

    /// <summary>Call instead of <see cref="Poll"/> while no target is configured.</summary>
    public void Suspend()
    {
        UpdateOutboxes([]);
        _tracker.Reset();
    }

    private void UpdateOutboxes(IReadOnlyList<AlertTarget> targets)
    {
        _outboxes = targets.Select(target => target.Name)
            .ToDictionary(name => name, name => _outboxes.GetValueOrDefault(name) ?? new(node, table, problems, time, logger));
        problems.Clear(ProblemKind.Alerts, name => !_outboxes.ContainsKey(name));
    }
}
