using System.Net.Sockets;
using System.Security.Authentication;
using HaActors.Net.Common;
using HaActors.Net.Model.Checks;
using HaActors.Net.Native;

namespace HaActors.Net.Health;

/// <summary>
/// Base class for all probes except programs. Applies the timeout, measures the duration and converts every failure to a result.
/// </summary>
internal abstract class TimedProbe(CheckSettings check, TimeProvider time) : IProbe
{
    protected TimeProvider Time => time;

    public async Task<ProbeResult> RunAsync(CancellationToken cancel)
    {
        var start = time.GetTimestamp();
        var progress = new ProbeProgress();
        (var code, var detail) = await RunWithTimeoutAsync(progress, cancel).ConfigureAwait(false);
        return new ProbeResult(code, ProbeText.Shorten(ProbeText.Redact(check.Probe.Secrets, detail)), time.GetElapsedTime(start))
        {
            Primary = progress.Primary,
        };
    }

    /// <summary>Makes one attempt. Keeps the progress up to date, because a failure is attributed to the current layer.</summary>
    /// <exception cref="ProbeFailure">The server did not respond as expected.</exception>
    /// <exception cref="Exception">
    /// The connection broke (<see cref="IOException"/>, <see cref="SocketException"/>), or the probe timed out.
    /// </exception>
    protected abstract Task<(ProbeCode Code, string Detail)> AttemptAsync(ProbeProgress progress, CancellationToken cancel);

    private async Task<(ProbeCode Code, string Detail)> RunWithTimeoutAsync(ProbeProgress progress, CancellationToken cancel)
    {
        using var timeout = new CancellationTokenSource(check.EffectiveTimeout, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(cancel, timeout.Token);
        try
        {
            (var code, var detail) = await AttemptAsync(progress, linked.Token).ConfigureAwait(false);
            return (code, progress.Warning.Length == 0 ? detail : $"{ProbeResult.WarningPrefix}{progress.Warning}; {detail}");
        }
        catch (Exception) when (cancel.IsCancellationRequested)
        {
            return (ProbeCode.Unknown, "cancelled");
        }
        catch (ProbeFailure failure)
        {
            return (failure.Code, failure.Message);
        }
        catch (Exception error)
        {
            // If the timeout has expired, report a timeout, because the cancellation itself may have caused the connection error.
            return timeout.IsCancellationRequested ? TimedOut(progress.Layer) : Failed(progress.Layer, error);
        }
    }

    private (ProbeCode Code, string Detail) TimedOut(ProbeLayer layer)
    {
        (var code, var what) = layer switch
        {
            ProbeLayer.Connection => (ProbeCode.L4TOUT, "connection"),
            ProbeLayer.Tls => (ProbeCode.L6TOUT, "end of the TLS handshake"),
            _ => (ProbeCode.L7TOUT, "answer"),
        };
        return (code, $"no {what} within {check.EffectiveTimeout.TotalMilliseconds:0} ms");
    }

    private static (ProbeCode Code, string Detail) Failed(ProbeLayer layer, Exception error) => layer switch
    {
        ProbeLayer.Connection when error is SocketException here && Errno.IsOutOfResources(here.NativeErrorCode) =>
            (ProbeCode.SOCKERR, here.Message),
        ProbeLayer.Connection => (ProbeCode.L4CON, Describe(error)),
        ProbeLayer.Tls => (ProbeCode.L6RSP, $"TLS handshake: {Describe(error)}"),
        _ => (ProbeCode.L7RSP, Describe(error)),
    };

    private static string Describe(Exception error) => error switch
    {
        AuthenticationException { InnerException: { } inner } => inner.Message,
        IOException { InnerException: SocketException inner } => inner.Message,
        _ => error.Message,
    };
}
