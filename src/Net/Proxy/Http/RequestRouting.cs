using System.Buffers.Text;
using HaActors.Net.Model;
using HaActors.Net.Proxy.Http.Rules;
using HaActors.Net.Proxy.Tls;

namespace HaActors.Net.Proxy.Http;

/// <summary>
/// Decides who answers a request: a server of which backend, or the proxy itself, by a rule or for whoever watches it. Used by the loop's thread.
/// </summary>
internal static class RequestRouting
{
    /// <summary>Takes a request whose head has been read, and has it answered.</summary>
    /// <param name="have">Bytes in the loop's input, of which the head is the first part.</param>
    /// <param name="isFirst">Of its client.</param>
    public static unsafe void Route(HttpTransaction transaction, Session session, int have, bool isFirst)
    {
        var loop = session.Client.Loop;
        var head = loop.Messages.Request;
        var bytes = new ReadOnlySpan<byte>(loop.Memory.Input, have);
        // A reload holds for everybody from the next request on.
        var http = transaction.Http = session.Frontend.Http ?? transaction.Http;
        transaction.ClientGoesOn = head.KeepsAlive && !session.Client.IsStream;
        transaction.Account.Begin(http, head, bytes);
        transaction.Request.Begin(head, bytes);
        (head.NormalizesPath, head.NormalizesHost) = (http.Settings.NormalizesPath, http.Settings.NormalizesHost);

        if (http.MonitorUri.Length > 0 && IsMonitorRequest(new MessageView(bytes, head, head, 0, session, null), http.MonitorUri))
        {
            // HAProxy does not count it either, or every look of a watcher would be a request.
            transaction.Account.Drop();
            if (http.MonitorFail?.Holds(new MessageView(bytes, head, head, 0, session, null)) ?? false)
            {
                transaction.Fail(503, SessionOutcome.ClientClosed);
                return;
            }

            var writer = new HeadWriter(loop.Memory.HeadRoom);
            writer.Add(Replies.Healthy);
            Reply(transaction, head, ref writer, default, have);
            return;
        }

        var verdict = session.Verdict.Stops || session.Frontend.Limits.IsEmpty ? session.Verdict : session.Frontend.Limits.Ask(session, head, bytes);
        if (verdict.Stops)
        {
            transaction.Stop(verdict);
            return;
        }

        if (session.Frontend.Tls is { AuthenticatesByName: true } tls
            && !IsAuthenticatedForHost(tls, session.Client.ClientAuth, head, bytes))
        {
            // A browser that reused a connection for another name retries on a new one (RFC 9110 section 15.5.20).
            transaction.Fail(421, SessionOutcome.BadRequest);
            return;
        }

        MessageChanges? changes = null;
        LoopBackend? chosen = null;
        if (!http.Rules.IsEmpty && IsAnswered(transaction, http.Rules, ref changes, have, ref chosen))
            return;
        chosen ??= session.Frontend.Backend;
        // Only rules choose here, and none did.
        if (chosen.Name.Length == 0)
        {
            transaction.Fail(503, SessionOutcome.NoServer);
            return;
        }

        var backend = transaction.Exchange.Backend = chosen;
        if (backend.Http is { Rules.IsEmpty: false } own && IsAnswered(transaction, own.Rules, ref changes, have, ref chosen))
            return;
        transaction.Exchange.FindBound(head, bytes);
        var error = transaction.Request.Write(http, backend, changes, have, ref transaction.Account.Record);
        if (error != 0)
        {
            transaction.Fail(error, SessionOutcome.BadRequest);
            return;
        }

        // A client may hold its body back until it knows that the head has come (Nagle's algorithm).
        if (isFirst && !transaction.Request.Body.IsAllRead)
            session.Client.AckAtOnce();
        transaction.Exchange.Count(head.Length + transaction.Request.Body.TakeMoved(), 0);
        transaction.AwaitAnswer(isRepeatable: head.IsIdempotent && transaction.Request.Body.IsAllRead, isFirst);
        transaction.Exchange.Ask(HashOf(backend, session, head, bytes), transaction.Request.Bound);
    }

    /// <summary>The client chooses the Host header independently of the TLS server name, so the handshake alone protects nothing.</summary>
    private static bool IsAuthenticatedForHost(TlsTerminator tls, ClientAuthPolicy? established, RequestHead head, ReadOnlySpan<byte> bytes)
    {
        head.TryValue(bytes, "host"u8, out var hosts);
        // hdr(host) matches each comma-separated item, so any of them can select a backend.
        for (var at = 0; at <= hosts.Length;)
        {
            var host = head.NormalizeHost(HeaderItems.Next(hosts, ref at), out var nameLength);
            if (!tls.PolicyFor(host[..nameLength]).IsSatisfiedBy(established))
                return false;
        }

        return true;
    }

    private static bool IsMonitorRequest(in MessageView request, ReadOnlySpan<byte> uri) =>
        request.RawPath.SequenceEqual(uri) || request.NormalizedPath.SequenceEqual(uri);

    /// <summary>Applies rules to the request, and has it answered if one of them does so in place of a server.</summary>
    private static unsafe bool IsAnswered(HttpTransaction transaction, RuleSet rules, ref MessageChanges? changes, int have, ref LoopBackend? chosen)
    {
        var session = transaction.Exchange.Session;
        var loop = session.Client.Loop;
        var head = loop.Messages.Request;
        if (changes is null)
            (changes = loop.Messages.Changes).Begin(default);
        var view = new MessageView(new ReadOnlySpan<byte>(loop.Memory.Input, have), head, head, 0, session, rules.Seen(changes));
        var rule = rules.Apply(changes, view, ref chosen);
        if (rule is null && !changes.Failed)
            return false;
        transaction.Account.Record.IsLocal = rule?.Action is HttpAction.Return or HttpAction.Redirect;
        var writer = new HeadWriter(loop.Memory.HeadRoom);
        var status = Replies.Write(ref writer, rule, view, out var body);
        if (status != 0)
            transaction.Fail(status, SessionOutcome.BadRequest);
        else
            Reply(transaction, head, ref writer, body, have);
        return true;
    }

    private static ulong HashOf(LoopBackend backend, Session session, RequestHead head, ReadOnlySpan<byte> bytes) => backend.Settings.Balance switch
    {
        BalanceAlgorithm.Uri => StableHash.Of(head.Path(bytes)),
        BalanceAlgorithm.Header when head.TryValue(bytes, backend.HashHeader, out var value) => StableHash.Of(value),
        BalanceAlgorithm.Source or BalanceAlgorithm.Header => StableHash.Of(session.Introduction.Source),
        _ => 0,
    };

    /// <summary>Answers a whole request in place of a server; the next may follow.</summary>
    /// <param name="writer">Has the answer's head without the empty line.</param>
    private static void Reply(HttpTransaction transaction, RequestHead head, scoped ref HeadWriter writer, ReadOnlySpan<byte> body, int have)
    {
        var request = transaction.Request;
        transaction.Exchange.Count(head.Length, 0);
        request.Body.Take(LoopMemory.BufferMargin + head.Length, have - head.Length, out _, out _);
        request.Body.TakeMoved();
        // A body that nobody reads cannot be told from the next request.
        if (!request.Body.IsAllRead || !transaction.MayStay)
            transaction.ClientGoesOn = false;
        if (transaction.ClientGoesOn)
            request.SetAsideExcess();
        HttpAnswer.WriteConnection(ref writer, transaction);
        writer.Add("\r\n"u8);
        writer.Add(body);
        Utf8Parser.TryParse(writer.Written[9..12], out transaction.Account.Record.Status, out _);
        transaction.Reply(writer.Overflowed ? ErrorReplies.Default(500) : writer.Written);
    }
}
