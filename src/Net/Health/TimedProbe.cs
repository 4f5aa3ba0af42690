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
    // How long a probe may continue after its timeout. Few clients wait longer.
    private static readonly TimeSpan LateTimeout = TimeSpan.FromSeconds(30);

    private Task _lateProbe = Task.CompletedTask;
    private volatile LateResponse _late = LateResponse.Awaited;
    private volatile LoginRefusal? _lateRefusal;

    protected TimeProvider Time => time;

    public async Task<ProbeResult> RunAsync(CancellationToken cancel)
    {
        var start = time.GetTimestamp();
        var progress = new ProbeProgress();
        var (code, detail) = check.AwaitsLateResponses && _lateProbe.IsCompleted
            ? await RunAndContinueAsync(progress, cancel).ConfigureAwait(false)
            : await RunWithTimeoutAsync(progress, check.EffectiveTimeout, CancellationToken.None, cancel).ConfigureAwait(false);
        var isOverdue = check.AwaitsLateResponses && code is ProbeCode.L6TOUT or ProbeCode.L7TOUT;
        // Mail servers delay the rejection of a password, often beyond the timeout.
        if (isOverdue && _lateRefusal is { } refusal)
            return new ProbeResult(ProbeCode.L7STS, refusal.Text, time.GetElapsedTime(start)) { Refusal = refusal };
        if (!isOverdue)
        {
            _late = LateResponse.Awaited;
            _lateRefusal = null;
        }

        return new ProbeResult(code, Sanitize(detail), time.GetElapsedTime(start))
        {
            Primary = progress.Primary,
            ReplicationSource = progress.ReplicationSource,
            IsOutsideGroup = progress.IsOutsideGroup && check.Status == CheckStatus.Enabled,
            Upstreams = progress.Upstreams,
            Refusal = progress.Refusal,
            Certificate = progress.Certificate,
            LacksGroupGrant = progress.LacksGroupGrant,
            LacksStatusGrant = progress.LacksStatusGrant,
            IsLagging = progress.IsLagging,
            Pair = check.Status == CheckStatus.Enabled ? progress.Pair : null,
            Galera = check.Status == CheckStatus.Enabled ? progress.Galera : null,
            DemandsStartTls = progress.DemandsStartTls,
            IsRateLimited = progress.IsRateLimited,
            IsPortClosed = progress.IsPortClosed,
            IsLastResort = progress.IsLastResort && check.Status == CheckStatus.Enabled,
            Late = isOverdue ? _late : LateResponse.None,
        };
    }

    /// <summary>Makes one attempt. Keeps the progress up to date, because a failure is attributed to the current layer.</summary>
    /// <exception cref="ProbeFailure">The server did not respond as expected.</exception>
    /// <exception cref="Exception">
    /// The connection broke (<see cref="IOException"/>, <see cref="SocketException"/>), or the probe timed out.
    /// </exception>
    protected abstract Task<(ProbeCode Code, string Detail)> AttemptAsync(ProbeProgress progress, CancellationToken cancel);

    /// <summary>Returns at the timeout, but lets an attempt that has connected continue.</summary>
    private async Task<(ProbeCode Code, string Detail)> RunAndContinueAsync(ProbeProgress progress, CancellationToken cancel)
    {
        using var due = new CancellationTokenSource(check.EffectiveTimeout, time);
        using var unconnected = new CancellationTokenSource();
        var attempt = RunWithTimeoutAsync(progress, check.EffectiveTimeout + LateTimeout, unconnected.Token, cancel);
        await ((Task)attempt).WaitAsync(due.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (attempt.IsCompleted || progress.Layer == ProbeLayer.Connection)
        {
            await unconnected.CancelAsync().ConfigureAwait(false);
            return await attempt.ConfigureAwait(false);
        }

        _lateProbe = RecordLateResponseAsync(attempt, progress);
        return TimedOut(progress);
    }

    private async Task RecordLateResponseAsync(Task<(ProbeCode Code, string Detail)> attempt, ProbeProgress progress)
    {
        var (code, _) = await attempt.ConfigureAwait(false);
        _late = code is ProbeCode.L6OK or ProbeCode.L7OK ? LateResponse.Passed : LateResponse.None;
        _lateRefusal = progress.Refusal;
    }

    private string Sanitize(string detail) => ProbeText.Shorten(ProbeText.Redact(check.Probe.Secrets, detail));

    /// <param name="expire">Makes the attempt time out before the limit.</param>
    private async Task<(ProbeCode Code, string Detail)> RunWithTimeoutAsync(
        ProbeProgress progress, TimeSpan limit, CancellationToken expire, CancellationToken cancel)
    {
        using var timeout = new CancellationTokenSource(limit, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(cancel, expire, timeout.Token);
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
            if (failure.Refusal is { } kind && check.Status == CheckStatus.Enabled)
                progress.Refusal = new LoginRefusal(kind, Sanitize(failure.Message), HidesRole: check.Probe.Role is not null);
            return (failure.Code, failure.Message);
        }
        catch (Exception error)
        {
            progress.IsPortClosed = error is SocketException { SocketErrorCode: SocketError.ConnectionRefused };
            // If the timeout has expired, report a timeout, because the cancellation itself may have caused the connection error.
            return linked.IsCancellationRequested ? TimedOut(progress) : Failed(progress.Layer, error);
        }
    }

    private (ProbeCode Code, string Detail) TimedOut(ProbeProgress progress)
    {
        (var code, var what) = progress.Layer switch
        {
            ProbeLayer.Connection => (ProbeCode.L4TOUT, "connection"),
            ProbeLayer.Tls => (ProbeCode.L6TOUT, "end of the TLS handshake"),
            _ => (ProbeCode.L7TOUT, "answer"),
        };
        return (code, progress.Unexpected ?? $"no {what} within {check.EffectiveTimeout.TotalMilliseconds:0} ms");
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
