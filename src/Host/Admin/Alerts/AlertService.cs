using HaActors.Actors;
using HaActors.Actors.Messages;
using HaActors.Actors.Model.Alerts;
using HaActors.Host.Admin.Commands;
using HaActors.Net.Model;
using HaActors.Net.Model.Alerts;

namespace HaActors.Host.Admin.Alerts;

/// <summary>Polls the status and sends the messages of <c>ha.alerts</c>. One per process, so that it outlives the actors.</summary>
/// <param name="getConsole">Returns the console of the current actor system.</param>
internal sealed class AlertService(Func<NodeConsole> getConsole, NodeServices services)
{
    private const string PingProblem = "ping";

    private static readonly TimeSpan MaxInterval = TimeSpan.FromSeconds(3);

    private readonly IncidentTracker _tracker = new(getConsole().Settings.Node.Name, services.Alerts, services.Time);
    private Dictionary<string, AlertQueue> _queues = [];
    private Task _ping = Task.CompletedTask;
    private long? _pingedAt;

    /// <summary>Executes <c>alerts test</c>.</summary>
    public static async Task<CommandResult> TestAsync(ServiceSettings settings)
    {
        var node = settings.Node.Name;
        var entry = new AlertEntry("test", AlertState.Closed, node, IsBad: false, "an operator is testing the alerts", "");
        var alert = new Alert(AlertEvent.Test, node, DateTimeOffset.UtcNow, [entry], AlertCauses.StatusCommand);
        var attempts = AlertTarget.ListAll(settings.Alerts).ToDictionary(target => target.Name, target => target.TrySendAsync(alert));
        if (settings.Alerts.Ping.Length > 0)
            attempts["ping"] = AlertTarget.TryPingAsync(settings.Alerts.Ping);
        if (attempts.Count == 0)
            return new CommandResult(false, "No target is configured. Set mail, webhook, ntfy or program in ha.alerts.");

        var errors = await Task.WhenAll(attempts.Values);
        var lines = attempts.Keys.Zip(errors, (name, error) => error is null ? $"{name}: sent" : $"{name}: failed: {error}");
        return new CommandResult(errors.All(error => error is null), string.Join('\n', lines));
    }

    /// <summary>Polls once, and waits until the next poll is due.</summary>
    public async Task PollAsync()
    {
        var settings = getConsole().Settings.Alerts;
        var targets = AlertTarget.ListAll(settings).ToList();
        UpdateQueues(targets);
        if (targets.Count > 0)
            await EvaluateAsync(settings, targets);
        else
            _tracker.Reset();
        foreach (var target in targets)
            _queues[target.Name].Poll(target);
        if (_ping.IsCompleted)
            _ping = PingIfDueAsync(settings);
        await Task.Delay(new[] { settings.Delay / 10, settings.PingInterval, MaxInterval }.Min(), services.Time);
    }

    private static async Task<AlertView> ReadViewAsync(NodeConsole console)
    {
        try
        {
            return new AlertCauses(
                await console.GetServiceAsync(),
                (await console.Ask<AdminMessages.VipTable>(AdminMessages.GetVips.Instance)).Rows,
                (await console.Ask<AdminMessages.NodeTable>(AdminMessages.GetNodes.Instance)).Rows,
                (await console.Ask<StatusMessages.ProblemTable>(StatusMessages.GetProblems.Instance)).Rows,
                await console.Ask<AdminMessages.CertificateTable>(AdminMessages.GetCertificates.Instance)).BuildView();
        }
        catch (Exception e)
        {
            var node = console.Settings.Node.Name;
            var cause = new AlertCause($"node {node}", IsBad: false, $"{node} has no status: {e.Message}", AlertCauses.StatusCommand);
            return new AlertView([cause with { Timing = CauseTiming.Slow }], []);
        }
    }

    private void UpdateQueues(List<AlertTarget> targets)
    {
        _queues = targets.ToDictionary(target => target.Name, target => _queues.GetValueOrDefault(target.Name) ?? CreateQueue());
        services.Problems.Clear(AlertQueue.ProblemKind, name => !_queues.ContainsKey(name));

        AlertQueue CreateQueue() => new(services.Problems, services.Time, services.Logs.CreateLogger("alerts"));
    }

    private async Task EvaluateAsync(AlertSettings settings, List<AlertTarget> targets)
    {
        var view = await ReadViewAsync(getConsole());
        if (_tracker.Update(view, settings.Delay) is not { } alert)
            return;

        // A queue would deliver the view of a node that is cut off after its return, when the others have reported the incident.
        var waiting = targets;
        if (view.IsCutOff)
        {
            var errors = await Task.WhenAll(targets.Select(target => target.TrySendAsync(alert)));
            waiting = [.. targets.Where((_, i) => errors[i] is not null)];
            if (waiting.Count == targets.Count)
            {
                _tracker.Postpone();
                return;
            }
        }

        services.Alerts.Write(alert.Entries);
        foreach (var target in waiting)
            _queues[target.Name].Add(alert);
    }

    private async Task PingIfDueAsync(AlertSettings settings)
    {
        string? error = null;
        if (settings.Ping.Length > 0)
        {
            if (_pingedAt is { } last && services.Time.GetElapsedTime(last) < settings.PingInterval)
                return;
            _pingedAt = services.Time.GetTimestamp();
            error = await AlertTarget.TryPingAsync(settings.Ping);
        }

        if (error is null)
            services.Problems.Clear(PingProblem, "");
        else
            services.Problems.Raise(PingProblem, "", $"cannot reach ha.alerts.ping: {error}. Repair it, then run haactors alerts test.");
    }
}
