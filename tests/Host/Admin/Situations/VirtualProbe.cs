using HaActors.Net.Health;
using HaActors.Net.Model.Checks;

namespace HaActors.Host.Tests.Admin.Situations;

/// <summary>A status probe that a virtual server has received.</summary>
internal sealed class VirtualProbe(CheckSettings check, long sentAt) : IProbe
{
    private readonly TaskCompletionSource<ProbeResult> _result = new();

    public string Uri => ((PageProbeSettings)check.Probe).Request.Uri.Text;

    public bool HasEnded => _result.Task.IsCompleted;

    public Task<ProbeResult> RunAsync(CancellationToken cancel) => _result.Task;

    public void Refuse() => _result.TrySetResult(new(ProbeCode.L4CON, "Connection refused", default));

    public void Respond(int status, long now, string? location = null)
    {
        var response = new ProbeResult(IsExpected(status) ? ProbeCode.L7OK : ProbeCode.L7STS, $"status {status}", default);
        if (status != VirtualApplication.Hangs)
            _result.TrySetResult(response with { Page = new(status) { Location = location } });
        else if (now - sentAt >= check.Timeout.TotalSeconds)
            _result.TrySetResult(new(ProbeCode.L7TOUT, "no answer", default));
    }

    private bool IsExpected(int status) =>
        ((PageProbeSettings)check.Probe).Request.Statuses.Any(range => status >= range.Min && status <= range.Max);
}
