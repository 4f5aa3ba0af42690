using HaActors.Actors;
using HaActors.Actors.Findings;
using HaActors.Actors.Model.Alerts;
using HaActors.Host.Commands;
using HaActors.Host.History;
using HaActors.Host.State;
using HaActors.Net.Model.Alerts;
using HaActors.Net.Status;

namespace HaActors.Host.Alerts;

/// <summary>Polls the status, records the incidents and sends the alerts. One per process, so that it outlives the actors.</summary>
/// <param name="getConsole">Returns the console of the current actor system.</param>
internal sealed class AlertService(string node, Func<NodeConsole> getConsole, NodeServices services, RunMarker marker)
{
    private static readonly TimeSpan MaxInterval = TimeSpan.FromSeconds(3);

    // While an outage begins or ends.
    private static readonly TimeSpan OutageInterval = TimeSpan.FromSeconds(1);

    // Without a target, an unchanged cluster is looked at only for findings that come with time, such as an overdue reboot.
    private static readonly TimeSpan IdleInterval = TimeSpan.FromMinutes(1);

    private static readonly AliveStamp Alive = new(Environment.GetEnvironmentVariable("RUNTIME_DIRECTORY")?.Split(':')[0]);

    private readonly IncidentRecorder _recorder = new(node, services.Incidents);
    private readonly AlertSender _sender =
        new(node, services.Alerts, services.Problems, services.Time, services.Logs.CreateLogger("alerts"));

    private bool _mustReportCrash = marker.WasLeftBehind;
    private DateTimeOffset? _workerEndedAt;
    private Task _ping = Task.CompletedTask;
    private long? _pingedAt;
    private AlertView? _view;
    private long _viewedAt;

    public RunRecorder Runs { get; } = new(node, services.Incidents, services.IsUpgraded, marker.WasLeftBehind, Alive.Read());

    /// <summary>Polls once, and waits until the next poll is due.</summary>
    public async Task PollAsync()
    {
        var settings = getConsole().Settings.Alerts;
        if (_ping.IsCompleted)
            _ping = PingIfDueAsync(settings);
        AddNotices(settings);
        marker.Refresh();
        var hasChanged = services.Incidents.TakeClusterChange();
        var isDue = settings.HasTargets || hasChanged || _recorder.IsWaiting || services.Time.GetElapsedTime(_viewedAt) >= IdleInterval;
        var view = isDue || _view is null ? await ObserveAsync(settings) : _view;
        RecordRun(view);
        if (settings.HasTargets)
            _sender.Poll(view, settings, [.. AlertChannels.ListTargets(settings)]);
        else
            _sender.Suspend();
        var interval = hasChanged && view.Unserved.Count > 0 ? OutageInterval : MaxInterval;
        await Task.Delay(new[] { settings.Delay / 10, settings.PingInterval, interval }.Min(), services.Time);
    }

    private void RecordRun(AlertView view)
    {
        if (view.CutOffFrom.Count > 0)
            Runs.Interrupt();
        else
            Runs.Continue();
        Alive.Write(services.Time.GetUtcNow());
        _view = view;
    }

    private async Task<AlertView> ObserveAsync(AlertSettings settings)
    {
        StatusReport status;
        _viewedAt = services.Time.GetTimestamp();
        try
        {
            status = await getConsole().GetStatusAsync();
        }
        catch (Exception e)
        {
            return AlertView.OfOwnFault(node, $"{node} has no status: {e.Message}", AlertTiming.Slow);
        }

        var view = AlertView.From(status);
        _recorder.Update(status, view, settings.Delay);
        return view;
    }

    private void AddNotices(AlertSettings settings)
    {
        var workerEnded = services.Problems.Current.FirstOrDefault(problem => problem.Kind == ProblemKind.WorkerEnded);
        if (settings.HasTargets && _mustReportCrash)
            AddNotice("crash", $"{node} has started after a crash or a power cut, and its connections were lost");
        if (workerEnded is not null && workerEnded.Since != _workerEndedAt)
        {
            var text = $"{node}: {workerEnded.Text}";
            var time = workerEnded.Since.ToUnixTimeMilliseconds();
            services.Incidents.Write(Incident.At(IncidentKind.Crash, $"worker {node}", node, time, text, []));
            if (settings.HasTargets)
                AddNotice("worker", text);
        }

        _mustReportCrash = false;
        _workerEndedAt = workerEnded?.Since;
    }

    private void AddNotice(string kind, string text) => services.Alerts.AddNotice(
        new AlertEntry($"{kind} {node}", AlertState.Unsent, node, IsBad: false, text, "")
        {
            Nodes = [node],
            Command = $"journalctl -u haactors on {node}",
        });

    private async Task PingIfDueAsync(AlertSettings settings)
    {
        string? error = null;
        if (settings.Ping.Length > 0)
        {
            if (_pingedAt is { } last && services.Time.GetElapsedTime(last) < settings.PingInterval)
                return;
            _pingedAt = services.Time.GetTimestamp();
            error = await AlertChannels.TryPingAsync(settings.Ping);
        }

        if (error is null)
        {
            services.Problems.Clear(ProblemKind.Ping, "");
        }
        else
        {
            services.Problems.Raise(
                ProblemKind.Ping, "", $"cannot reach ha.alerts.ping: {error}. Repair it, then run haactors alerts test.");
        }
    }
}
