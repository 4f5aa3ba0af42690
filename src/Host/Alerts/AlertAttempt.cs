using System.Net;
using System.Net.Sockets;
using HaActors.Config;
using HaActors.Net.Common;

namespace HaActors.Host.Alerts;

/// <summary>A failed attempt to reach a target.</summary>
/// <param name="Reason">Contains no URL or login.</param>
/// <param name="Status">Null unless the target sent an HTTP response.</param>
internal sealed record AlertFailure(string Reason, HttpStatusCode? Status = null);

/// <summary>The target has responded, but has not accepted the request.</summary>
internal sealed class AlertRefusedException(string message, HttpStatusCode status) : IOException(message)
{
    public HttpStatusCode Status => status;
}

/// <summary>The time limit and the error texts that all channels share.</summary>
internal static class AlertAttempt
{
    /// <summary>How long one attempt may take.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(15);

    /// <summary>Returns null on success. Never throws.</summary>
    public static async Task<AlertFailure?> RunAsync(Func<CancellationToken, Task> attempt)
    {
        using var timeout = new CancellationTokenSource(Timeout);
        try
        {
            await attempt(timeout.Token).WaitAsync(timeout.Token);
            return null;
        }
        catch (Exception e)
        {
            return timeout.IsCancellationRequested
                ? new($"no response within {Timeout.TotalSeconds} s")
                : new(Describe(e), (e as AlertRefusedException)?.Status);
        }
    }

    /// <summary>Returns the reason for a failed attempt.</summary>
    public static string Describe(Exception error) => error is OperationCanceledException
        ? "the connection timed out"
        : Secrets.HideInText(PrintableText.From(error.GetBaseException().Message)).TrimEnd('.');

    /// <summary>Connects to a target or a proxy. The system's own text for a failed lookup does not mention DNS.</summary>
    public static async ValueTask<Stream> ConnectAsync(DnsEndPoint server, CancellationToken cancel)
    {
        try
        {
            return await Connector.ConnectTcpAsync(server, cancel);
        }
        catch (SocketException e) when (e.SocketErrorCode is SocketError.HostNotFound or SocketError.NoData or SocketError.TryAgain)
        {
            var reason = e.SocketErrorCode == SocketError.TryAgain ? "no DNS server responded" : "DNS has no address for it";
            throw new IOException($"cannot resolve {server.Host}: {reason}");
        }
    }
}
