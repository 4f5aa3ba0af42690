using HaActors.Actors;
using HaActors.Actors.Model.Alerts;
using HaActors.Host.Admin.Commands;
using HaActors.Host.State;
using HaActors.Net.Model.Alerts;
using HaActors.Net.Status;

namespace HaActors.Host.Admin.Alerts;

/// <summary>Polls the status and sends the messages of <c>ha.alerts</c>. One per process, so that it outlives the actors.</summary>
/// <param name="getConsole">Returns the console of the current actor system.</param>
internal sealed class AlertService(string node, Func<NodeConsole> getConsole, NodeServices services, RunMarker marker)
{
    private const string PingProblem = "ping";

    private static readonly TimeSpan MaxInterval = TimeSpan.FromSeconds(3);

    private readonly AlertSender _sender =
        new(node, services.Alerts, services.Problems, services.Time, services.Logs.CreateLogger("alerts"));

    private bool _mustReportCrash = marker.WasLeftBehind;
    private DateTimeOffset? _workerEndedAt;
    private Task _ping = Task.CompletedTask;
    private long? _pingedAt;

    /// <summary>Polls once, and waits until the next poll is due.</summary>
    public async Task PollAsync()
    {
        var settings = getConsole().Settings.Alerts;
        if (_ping.IsCompleted)
            _ping = PingIfDueAsync(settings);
        AddNotices(settings);
        marker.SetWanted(settings.HasTargets);
        if (settings.HasTargets)
            _sender.Poll(await ReadViewAsync(), settings, [.. AlertTarget.ListAll(settings)]);
        else
            _sender.Suspend();
        await Task.Delay(new[] { settings.Delay / 10, settings.PingInterval, MaxInterval }.Min(), services.Time);
    }

    private async Task<AlertView> ReadViewAsync()
    {
        try
        {
            return AlertView.From(await getConsole().GetStatusAsync());
        }
        catch (Exception e)
        {
            return AlertView.OfOwnFault(node, $"{node} has no status: {e.Message}", AlertTiming.Slow);
        }
    }

    private void AddNotices(AlertSettings settings)
    {
        var workerEnded = services.Problems.Current.FirstOrDefault(problem => problem.Kind == AlertView.WorkerEnded);
        if (settings.HasTargets && _mustReportCrash)
            AddNotice("crash", $"{node} has started after a crash or a power cut, and its connections were lost");
        if (settings.HasTargets && workerEnded is not null && workerEnded.Since != _workerEndedAt)
            AddNotice("worker", $"{node}: {workerEnded.Text}");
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
            error = await AlertTarget.TryPingAsync(settings.Ping);
        }

        if (error is null)
            services.Problems.Clear(PingProblem, "");
        else
            services.Problems.Raise(PingProblem, "", $"cannot reach ha.alerts.ping: {error}. Repair it, then run haactors alerts test.");
    }
}
