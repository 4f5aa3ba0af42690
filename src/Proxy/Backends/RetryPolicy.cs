using HaActors.Net.Model;
using HaActors.Net.Native.Network;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Proxy.Backends;

/// <summary>How an attempt has failed.</summary>
internal enum AttemptFailure
{
    /// <summary>No connection was opened, so nothing was sent.</summary>
    NotConnected,

    /// <summary>The server has refused a stream without processing it, so any method may be sent again (RFC 9113 section 8.7).</summary>
    Refused,

    /// <summary>A reused connection has closed without a response. The server has probably closed it for being idle.</summary>
    Stale,

    /// <summary>The server has closed the connection without a response.</summary>
    Closed,

    /// <summary>The response has a status of 400 or more.</summary>
    Status,

    /// <summary>No response has begun within the server timeout.</summary>
    Timeout,
}

/// <summary>The action after a failed attempt.</summary>
internal enum NextAttempt
{
    /// <summary>Give up.</summary>
    None,

    /// <summary>Try another server immediately.</summary>
    Elsewhere,

    /// <summary>Retry the same server after at most <see cref="RetryPolicy.PauseMilliseconds"/>.</summary>
    SameServer,

    /// <summary>Open a new connection to the same server immediately.</summary>
    Reconnect,

    /// <summary>Let the <see cref="FailoverSelector"/> choose another server, and hold the request if there is none.</summary>
    FailOver,
}

/// <summary>Makes every decision to try a session or a request again. <see cref="Exchange.TryAgain"/> performs it.</summary>
internal static class RetryPolicy
{
    /// <summary>
    /// HAProxy waits one second before retrying a server that has just refused a connection (doc/configuration.txt, "retries").
    /// </summary>
    public const long PauseMilliseconds = 1000;

    // Apache and port forwarders close an idle connection, and still accept and discard a request that crosses the close. That looks like a
    // crash, except for its time. On an overloaded machine, such closes came up to 64 ms after the request. A later reset proves nothing.
    private const long MaxCrossingMilliseconds = 250;

    /// <param name="status">Only for <see cref="AttemptFailure.Status"/>.</param>
    public static NextAttempt Decide(Exchange exchange, LoopBackend backend, AttemptFailure failure, int status)
    {
        var failover = exchange.Failover;
        var configured = backend.Settings.Balancing.NextAttemptAfter(exchange.Attempts);
        switch (failure)
        {
            case AttemptFailure.Refused:
            case AttemptFailure.Stale when exchange is { IsResent: false, Reuse.IsRepeatable: true }:
                return NextAttempt.Reconnect;
            case AttemptFailure.NotConnected:
                return failover is { RetriesConnections: true } ? NextAttempt.FailOver : configured;
            case AttemptFailure.Closed when CanMove(exchange, backend) && failover?.TryBeginRepeat() == true:
                return NextAttempt.FailOver;
            case AttemptFailure.Closed when WasResetUnread(exchange) && failover?.TryBeginRepeat() == true:
                return NextAttempt.Reconnect;
            // After 500 or 504, the application has probably run the request.
            case AttemptFailure.Status when status is 502 or 503 && CanMove(exchange, backend) && failover?.TryBeginRepeat() == true:
                return NextAttempt.FailOver;
            default:
                return exchange.Reuse is { IsIdempotent: true } && IsInRetryOn(backend, failure, status) ? configured : NextAttempt.None;
        }
    }

    /// <summary>True if a connection that has just closed was reused, and its server has not begun to work on the request.</summary>
    public static bool IsStale(Exchange exchange) => exchange.Connection is { Uses: > 0 } connection
        && (HasJustSent(exchange) || (!connection.IsStream && Sockets.UnacknowledgedBytes(connection.Fd) > 0));

    /// <summary>True if a request whose host name a server has refused may try another. No server is tried twice.</summary>
    public static bool MayOfferHostElsewhere(Exchange exchange, LoopBackend backend, ReadOnlySpan<LoopServer> tried)
    {
        var balancing = backend.Settings.Balancing;
        var mayMove = exchange.Failover is { RetriesConnections: true } || balancing.Redispatch is Redispatch.Each or Redispatch.Last;
        if (!mayMove || exchange.Attempts > balancing.Retries)
            return false;
        foreach (var server in backend.ActiveServers)
        {
            if (!tried.Contains(server))
                return true;
        }

        return false;
    }

    /// <summary>The milliseconds before the same server is retried. An attempt that timed out has already waited.</summary>
    public static long PauseAfter(SessionOutcome outcome, long connectTimeout) =>
        outcome == SessionOutcome.ConnectTimeout ? 0 : Math.Min(PauseMilliseconds, connectTimeout);

    /// <param name="attempts">The attempts so far, including the failed one.</param>
    public static NextAttempt NextAttemptAfter(this BalanceSettings settings, int attempts) => settings.Redispatch switch
    {
        _ when attempts > settings.Retries => NextAttempt.None,
        Redispatch.Each => NextAttempt.Elsewhere,
        Redispatch.Last when attempts == settings.Retries => NextAttempt.Elsewhere,
        _ => NextAttempt.SameServer,
    };

    private static bool HasJustSent(Exchange exchange) =>
        exchange.Backend!.Loop.Now - exchange.Search.Connected <= MaxCrossingMilliseconds;

    // A close with unread data sends a reset. PHP-FPM runs a script before it has read the last record, so its reset shows nothing.
    private static bool WasResetUnread(Exchange exchange) =>
        exchange.Connection is { IsBroken: true, Codec: null } && HasJustSent(exchange);

    private static bool CanMove(Exchange exchange, LoopBackend backend) =>
        exchange is { Failover.IsSticky: false, Server: { } failed } && backend.HasTrustedServer(except: failed, []);

    private static bool IsInRetryOn(LoopBackend backend, AttemptFailure failure, int status) => failure switch
    {
        AttemptFailure.Status => backend.Settings.Http.RetryStatuses.Contains(status),
        AttemptFailure.Timeout => backend.Settings.Http.RetriesResponseTimeout,
        _ => backend.Settings.Http.RetriesEmptyResponse,
    };
}
