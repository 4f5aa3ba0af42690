using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Backends.Canaries;
using HaActors.Proxy.Backends.Failover;
using HaActors.Proxy.Messages;
using HaActors.Proxy.Pipeline;

namespace HaActors.Proxy.Http;

/// <summary>
/// Reports a transaction's failed attempts to its exchange, and the last one to the client. Used only on the loop's thread.
/// </summary>
internal sealed class ServerAttempts(HttpTransaction transaction, HttpSession session)
{
    private HttpRequest Request => transaction.Request;

    private RequestContext Context => Request.Context!;

    private HttpResponse Response => transaction.Response;

    private Exchange Exchange => transaction.Exchange;

    private ConnectionReuse Reuse => Exchange.Reuse!;

    private ServerConnection? Server => Exchange.Connection;

    /// <summary>Makes the first attempt.</summary>
    public void Begin(bool isRepeatable)
    {
        var backend = Exchange.Backend!;
        // Other backends treat a stale connection as HAProxy does.
        var protectsWrites = backend.FailoverPolicy is not null || backend.Settings.Http.Route is not null;
        var traits = default(RequestTraits);
        if (protectsWrites || backend.Canary is not null)
            traits = Request.IsSubrequest ? RequestTraits.Subrequest : RequestTraits.Of(Context.Head, Context.Bytes, isRepeatable);
        Exchange.Canary?.Cancel();
        if (backend.Canary is { } counter)
        {
            var path = Request.IsSubrequest ? "(login)"u8 : Context.Head.Path(Context.Bytes);
            var method = Request.IsSubrequest ? "GET"u8 : Context.Head.MethodText(Context.Bytes);
            (Exchange.Canary ??= new CanaryAttempt()).Begin(counter, traits.Class, traits.IsWrite, method, path);
        }

        Reuse.IsIdempotent = isRepeatable;
        Reuse.IsSentOnce = protectsWrites && !traits.IsSafe;
        Reuse.AuthenticatesConnection = ForwardedRequest.AuthenticatesConnection(Context);
        Exchange.ReadHost(backend, Context.Outgoing);
        Exchange.AcquireServer(backend.HashRequest(Context.View(Context.ChangesIfAny)), Request.CookieServer, traits);
    }

    public void OnOverdue(RequestFailover failover, bool awaitsUpload)
    {
        if (awaitsUpload)
            failover.OnUploadProgress();
        else if (failover.TryBeginProbe())
            new ServerProbe(Exchange.Server!, failover.Policy, Context).Start();
    }

    public void OnServerTimeout()
    {
        if (!transaction.IsResponseComplete)
            Server!.Server.RecordBadResponse();
        if (!Response.HasBegun)
            Exchange.Failover?.OnTimeout();
        Exchange.CountForCanary(AttemptResult.Failed);
        if (Response.HasBegun || !Exchange.TryAgain(AttemptFailure.Timeout, SessionOutcome.ServerTimeout))
            transaction.Interrupt(SessionOutcome.ServerTimeout, 504);
    }

    /// <summary>Handles a server connection that closed before the response head was complete.</summary>
    public void OnServerClosed()
    {
        var server = Server!;
        var wasRefused = server.WasRefused && !Response.HasBegun;
        if (server.IsWebSocketDenied)
            transaction.Fail(502, SessionOutcome.ServerReset);
        else if (wasRefused && Request.CanReplay)
            Exchange.OnStreamRefused();
        // The proxy cannot replay the body, but the client can.
        else if (wasRefused && session.Client.Protocol.TryRefuse())
            transaction.Abort(SessionOutcome.ServerReset);
        else if (!Response.HasBegun && !Exchange.IsResent && RetryPolicy.IsStale(Exchange))
            OnStaleConnection(server.Server);
        else
            OnServerFailed(server.Server);
    }

    /// <summary>The server may have responded before the write failed. Marks the connection readable, so that this is noticed.</summary>
    public void OnServerWriteFailed() => Server!.Readable = Server.HungUp = true;

    /// <summary>An idle connection may close just as it is reused. That is not a server error.</summary>
    private void OnStaleConnection(LoopServer server)
    {
        FailoverPolicy.OnDropped(server.Record);
        if (Server is { Uses: 1, IsStream: false })
            server.Load.KeepAlive.OnLost(Server.Loop.Now);
        if (Exchange.TryAgain(AttemptFailure.Stale, SessionOutcome.ServerReset))
            return;
        // A server that crashes on a write closes a reused connection in the same way.
        Exchange.CountForCanary(AttemptResult.Failed);
        // After a close, most clients send the request again, whatever its method. HAProxy relies on that (http_ana.c, abort_keep_alive).
        if (!Reuse.IsSentOnce && !Reuse.IsFirst && session.Client.Protocol.IsPersistent)
            transaction.Abort(SessionOutcome.ServerReset, AfterTransaction.Close);
        else
            transaction.Fail(502, SessionOutcome.ServerReset);
    }

    private void OnServerFailed(LoopServer server)
    {
        server.RecordBadResponse();
        Exchange.CountForCanary(AttemptResult.Failed);
        if (!Response.HasBegun)
        {
            server.RecordConnectionError();
            FailoverPolicy.OnDropped(server.Record);
            Exchange.Failover?.OnFailure();
        }

        if (Response.HasBegun || !Exchange.TryAgain(AttemptFailure.Closed, SessionOutcome.ServerReset))
            transaction.Fail(502, SessionOutcome.ServerReset);
    }
}
