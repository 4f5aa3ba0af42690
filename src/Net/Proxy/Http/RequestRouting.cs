using System.Buffers.Text;
using HaActors.Net.Certificates;
using HaActors.Net.Common;
using HaActors.Net.Model;
using HaActors.Net.Proxy.Backends;
using HaActors.Net.Proxy.Core;
using HaActors.Net.Proxy.Frontends;
using HaActors.Net.Proxy.Matching;
using HaActors.Net.Proxy.Rules;
using HaActors.Net.Proxy.Stats;
using HaActors.Net.Proxy.Tls;
using HaActors.Net.Wire.Http1;

namespace HaActors.Net.Proxy.Http;

/// <summary>
/// Decides which backend receives a request, or whether the proxy responds itself because of a rule or the monitor URI. Used only on the
/// loop's thread.
/// </summary>
internal static class RequestRouting
{
    /// <summary>Routes a request whose head has been parsed.</summary>
    /// <param name="available">The number of bytes in the loop's input buffer, starting with the head.</param>
    /// <param name="isFirst">True for the client's first request.</param>
    public static void Route(HttpTransaction transaction, Session session, int available, bool isFirst)
    {
        var loop = session.Client.Loop;
        var head = loop.Messages.Request;
        var bytes = loop.Memory.Input[..available];
        // A reload applies to existing connections from their next request.
        var http = transaction.Http = session.Frontend.Http ?? transaction.Http;
        transaction.ClientKeepAlive = head.KeepsAlive && !session.Client.IsStream;
        http.Reserved?.RemoveFrom(head, bytes);
        transaction.Accounting.Begin(http, head, bytes);
        transaction.Request.Begin(head, bytes);
        (head.NormalizesPath, head.NormalizesHost) = (http.Settings.NormalizesPath, http.Settings.NormalizesHost);

        // Handle ACME challenges before limits and rules, so that no redirect or login blocks the CA.
        if (loop.Frontends.Certificates.Challenges is { } challenges && TryRespondToChallenge(transaction, challenges, head, bytes))
            return;

        if (http.MonitorUri.Length > 0 && IsMonitorRequest(new MessageView(bytes, head, head, 0, session, null), http.MonitorUri))
        {
            // As in HAProxy, monitor polls are not counted as requests.
            transaction.Accounting.Discard();
            if (http.MonitorFail?.Evaluate(new MessageView(bytes, head, head, 0, session, null)) ?? false)
            {
                transaction.Fail(503, SessionOutcome.ClientClosed);
                return;
            }

            var writer = new HeadWriter(loop.Memory.HeadBuffer);
            writer.Add(LocalResponses.Healthy);
            SendLocalResponse(transaction, head, ref writer, default, available);
            return;
        }

        var decision = session.LimitDecision.Blocks || session.Frontend.Limits.IsEmpty
            ? session.LimitDecision
            : session.Frontend.Limits.OnRequest(session, head, bytes);
        if (decision.Blocks)
        {
            transaction.RejectByLimit(decision);
            return;
        }

        if (session.Frontend.Tls is { AuthenticatesByName: true } tls
            && !IsAuthenticatedForHost(tls, session.Client.ClientAuth, head, bytes))
        {
            // Respond with 421 Misdirected Request. A browser that reused this connection for another host name then retries on a new
            // connection (RFC 9110 section 15.5.20).
            transaction.Fail(421, SessionOutcome.BadRequest);
            return;
        }

        Dispatch(transaction, session, available, isFirst);
    }

    /// <summary>Routes a suspended request again, now that the authentication result has arrived.</summary>
    public static void Resume(HttpTransaction transaction, Session session)
    {
        var (http, loop) = (transaction.Http, session.Client.Loop);
        transaction.Authentication!.Resume();
        transaction.Request.ReadHead(out var available, out _);
        var head = loop.Messages.Request;
        var bytes = loop.Memory.Input[..available];
        transaction.ClientKeepAlive = head.KeepsAlive && !session.Client.IsStream;
        http.Reserved?.RemoveFrom(head, bytes);
        transaction.Request.Begin(head, bytes);
        (head.NormalizesPath, head.NormalizesHost) = (http.Settings.NormalizesPath, http.Settings.NormalizesHost);
        // Bytes are counted only after a request has passed the rules, so a count of 0 identifies the client's first request.
        Dispatch(transaction, session, available, isFirst: session.BytesIn == 0 && !session.Client.IsStream);
    }

    /// <summary>Applies the rules, and passes the request to its backend unless they respond to it or suspend it.</summary>
    private static void Dispatch(HttpTransaction transaction, Session session, int available, bool isFirst)
    {
        var (http, loop) = (transaction.Http, session.Client.Loop);
        var head = loop.Messages.Request;
        var bytes = loop.Memory.Input[..available];
        MessageChanges? changes = null;
        LoopBackend? chosen = null;
        if (!http.Rules.IsEmpty && TryRespondByRules(transaction, http.Rules, ref changes, available, ref chosen))
            return;
        chosen ??= session.Frontend.Backend;
        // There is no default backend, and no rule selected one.
        if (chosen.Name.Length == 0)
        {
            transaction.Fail(503, SessionOutcome.NoServer);
            return;
        }

        var backend = transaction.Exchange.Backend = chosen;
        backend.Http?.Reserved?.RemoveFrom(head, bytes);
        if (backend.Http is { Rules.IsEmpty: false } own && TryRespondByRules(transaction, own.Rules, ref changes, available, ref chosen))
            return;
        transaction.Exchange.FindStickyServer(head, bytes);
        var error = transaction.Request.Serialize(http, backend, changes, available, ref transaction.Accounting.Record);
        if (error != 0)
        {
            transaction.Fail(error, SessionOutcome.BadRequest);
            return;
        }

        // A client may hold back its body until the head is acknowledged (Nagle's algorithm).
        if (isFirst && !transaction.Request.Body.IsAllRead)
            session.Client.QuickAck();
        transaction.Exchange.CountBytes(head.Length + transaction.Request.Body.TakeByteCount(), 0);
        transaction.AwaitResponse(isRepeatable: head.IsIdempotent && transaction.Request.Body.IsAllRead, isFirst);
        transaction.Exchange.AcquireServer(ComputeBalanceHash(backend, session, head, bytes), transaction.Request.CookieServer);
    }

    /// <summary>
    /// Checks that the handshake satisfies the client authentication policy of the request's host. The Host header can differ from the TLS
    /// server name, so a client could bypass a check that used only the TLS server name.
    /// </summary>
    private static bool IsAuthenticatedForHost(TlsTerminator tls, ClientAuthPolicy? established, RequestHead head, ReadOnlySpan<byte> bytes)
    {
        head.TryGetValue(bytes, "host"u8, out var hosts);
        // Check every comma-separated item of the Host header, because hdr(host) matches each item and so any of them can select a backend.
        for (var at = 0; at <= hosts.Length;)
        {
            var host = head.NormalizeHost(HeaderItems.ReadNextItem(hosts, ref at), out var nameLength);
            if (!tls.PolicyFor(host[..nameLength]).IsSatisfiedBy(established))
                return false;
        }

        return true;
    }

    /// <summary>Responds to an ACME HTTP-01 request (RFC 8555 section 8.3).</summary>
    private static bool TryRespondToChallenge(
        HttpTransaction transaction, ChallengeResponses challenges, RequestHead head, ReadOnlySpan<byte> bytes)
    {
        head.TryGetValue(bytes, "host"u8, out var host);
        if (head.Method != RequestMethod.Get || !challenges.TryFindHttpChallenge(host, head.Path(bytes), out var token, out var thumbprint))
            return false;
        var body = new HeadWriter(stackalloc byte[token.Length + 1 + thumbprint.Length]);
        body.Add(token);
        body.Add("."u8);
        body.Add(thumbprint);
        var writer = new HeadWriter(transaction.Session.Client.Loop.Memory.HeadBuffer);
        writer.Add("HTTP/1.1 200 OK\r\nContent-Type: application/octet-stream\r\nCache-Control: no-store\r\nContent-Length: "u8);
        writer.Add(body.Length);
        writer.Add("\r\n"u8);
        transaction.Accounting.Record.IsLocal = true;
        SendLocalResponse(transaction, head, ref writer, body.Written, bytes.Length);
        return true;
    }

    public static bool IsMonitorRequest(in MessageView request, ReadOnlySpan<byte> uri) =>
        request.RawPath.SequenceEqual(uri) || request.NormalizedPath.SequenceEqual(uri);

    /// <summary>Applies the rules to the request. Returns true if they responded to it or suspended it.</summary>
    private static bool TryRespondByRules(
        HttpTransaction transaction, RuleSet rules, ref MessageChanges? changes, int available, ref LoopBackend? chosen)
    {
        var session = transaction.Session;
        var loop = session.Client.Loop;
        var head = loop.Messages.Request;
        if (changes is null)
            (changes = loop.Messages.Changes).Begin(default);
        var bytes = loop.Memory.Input[..available];
        var view = new MessageView(bytes, head, head, 0, session, rules.VisibleChanges(changes)) { Identity = changes.Identity };
        var rule = rules.Apply(changes, view, ref chosen);
        if (rule is null && !changes.Failed)
            return false;
        // If the headers from the forward-auth service did not fit in the buffer, the rule may have matched on incomplete data. Fail the
        // request instead of applying the rule.
        if (changes.Failed && transaction.Authentication is { HasVerdicts: true })
            rule = null;
        if (rule?.Action is HttpAction.BasicAuth or HttpAction.ForwardAuth && TryStartAuthentication(transaction, rule, view, changes))
            return true;
        transaction.Accounting.Record.IsLocal = rule?.Action is HttpAction.Return or HttpAction.ReturnFile or HttpAction.BasicAuth
            or HttpAction.Redirect;
        var writer = new HeadWriter(loop.Memory.HeadBuffer);
        var file = (rule?.Action as HttpAction.ReturnFile)?.Content.AsMemory() ?? default;
        var status = LocalResponses.Write(ref writer, rule, view, out var body);
        if (status != 0)
            transaction.Fail(status, SessionOutcome.BadRequest);
        else
            SendLocalResponse(transaction, head, ref writer, body, available, file);
        return true;
    }

    /// <summary>
    /// Starts a password check or a request to a forward-auth service. Returns false if the client must be asked for a password.
    /// </summary>
    private static bool TryStartAuthentication(
        HttpTransaction transaction, CompiledRule rule, scoped in MessageView view, MessageChanges changes)
    {
        var (authentication, exchange) = (transaction.Authentication!, transaction.Exchange);
        var hash = 0ul;
        if (rule.Login is not null)
        {
            exchange.Backend = rule.Login.Backend;
            exchange.FindStickyServer(view.Request, view.Bytes);
            hash = ComputeBalanceHash(exchange.Backend, transaction.Session, view.Request!, view.Bytes);
        }

        var status = rule.Login is null
            ? authentication.StartPasswordCheck(rule, view)
            : transaction.Request.SerializeAuthRequest(rule.Login, view, changes.Headers);
        if (status == 401)
            return false;
        if (status != 0)
        {
            transaction.Fail(status, status == 503 ? SessionOutcome.NoResources : SessionOutcome.BadRequest);
            return true;
        }

        authentication.CountedTracks = changes.Tracks;
        transaction.Request.Unread.Store(0, view.Bytes.Length, isUnread: true);
        transaction.AwaitResponse(isRepeatable: true, isFirst: false);
        if (rule.Login is not null)
        {
            // Disable keep-alive: if the forward-auth service rejects the request, the service's response is forwarded and the request body
            // is never read.
            (authentication.AwaitedLogin, transaction.ClientKeepAlive) = (rule, false);
            exchange.AcquireServer(hash);
        }

        return true;
    }

    private static ulong ComputeBalanceHash(LoopBackend backend, Session session, RequestHead head, ReadOnlySpan<byte> bytes) =>
        backend.Settings.Balance switch
        {
            BalanceAlgorithm.Uri => StableHash.Compute(head.Path(bytes)),
            BalanceAlgorithm.Header when head.TryGetValue(bytes, backend.HashHeader, out var value) => StableHash.Compute(value),
            BalanceAlgorithm.Source or BalanceAlgorithm.Header => StableHash.Compute(session.Endpoints.Source),
            _ => 0,
        };

    /// <summary>Sends a response that the proxy generated. The connection may stay open for the next request.</summary>
    /// <param name="writer">Contains the response head without the empty line.</param>
    /// <param name="file">A body that may be larger than a buffer.</param>
    private static void SendLocalResponse(
        HttpTransaction transaction, RequestHead head, scoped ref HeadWriter writer, scoped ReadOnlySpan<byte> body, int available,
        ReadOnlyMemory<byte> file = default)
    {
        var request = transaction.Request;
        transaction.Exchange.CountBytes(head.Length, 0);
        request.Body.ConsumeInput(LoopMemory.BufferMargin + head.Length, available - head.Length, out _, out _);
        request.Body.TakeByteCount();
        // Disable keep-alive if part of the request body is unread, because those bytes would be mistaken for the next request.
        if (!request.Body.IsAllRead || !transaction.AllowsKeepAlive)
            transaction.ClientKeepAlive = false;
        if (transaction.ClientKeepAlive)
            request.StorePipelinedInput();
        transaction.Authentication?.WriteCookies(ref writer);
        HttpResponse.WriteConnectionHeader(ref writer, transaction);
        writer.Add("\r\n"u8);
        writer.Add(body);
        Utf8Parser.TryParse(writer.Written[9..12], out transaction.Accounting.Record.Status, out _);
        transaction.SendLocalResponse(
            writer.Overflowed ? ErrorResponses.GetBuiltIn(500) : writer.Written, writer.Overflowed ? default : file);
    }
}
