using System.Runtime.InteropServices;
using HaActors.Net.Mailboxes;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Core;
using HaActors.Proxy.Lmtp;

namespace HaActors.Proxy.Delivery;

/// <summary>
/// One message from MAIL to its last reply: its recipients in their order, and a <see cref="ServerDelivery"/> for each of their servers. A
/// recipient gets the reply of its server, or else a temporary one. Reused by its session.
/// </summary>
internal sealed class Transaction(LmtpSession session)
{
    private readonly List<ServerDelivery> _deliveries = [];

    // For each recipient that awaits a reply: the index of its delivery, the length of its name, and the name.
    private readonly ByteBuffer _recipients = new(session.Client.Loop.Memory);
    private int _deliveryCount;
    private int _recipientCount;
    private int? _offered;      // the offset of the recipient whose RCPT has no reply yet
    private long? _waitDeadline;

    public Envelope Envelope { get; } = new(session.Client.Loop.Memory);

    public ReadOnlySpan<ServerDelivery> Deliveries => CollectionsMarshal.AsSpan(_deliveries)[.._deliveryCount];

    public bool HasRecipients => !_recipients.IsEmpty;

    /// <summary>The first recipient that awaits a reply, or empty.</summary>
    public ReadOnlySpan<byte> FirstUser => HasRecipients ? GetUser(0) : default;

    /// <summary>That of <see cref="FirstUser"/>, or null.</summary>
    public ServerDelivery? FirstDelivery => HasRecipients ? GetDelivery(0) : null;

    public bool DelaysMove => Any(static delivery => delivery.DelaysMove);

    public bool IsBusy => Any(static delivery => delivery.IsBusy);

    private EventLoop Loop => session.Client.Loop;

    /// <summary>Handles RCPT. Returns false if it has no reply yet; call it again with the same argument.</summary>
    public bool TryAddRecipient(ReadOnlySpan<byte> argument)
    {
        if (_offered is null && Route(argument) is { } hasReplied)
            return hasReplied;

        var offset = _offered!.Value;
        var delivery = GetDelivery(offset);
        delivery.OfferRecipient(argument);
        if (delivery.NextReply.StartsWith((byte)'2'))
        {
            session.Reply(delivery.NextReply);
            delivery.RemoveReply();
            _recipientCount++;
        }
        else if (TryFinish(offset))
        {
            _recipients.Truncate(offset);
        }
        else
        {
            return false;
        }

        _offered = null;
        return true;
    }

    /// <summary>After the message, replies for the first recipient. Returns false if its server has not replied yet.</summary>
    public bool TryFinishFirst()
    {
        if (!TryFinish(0))
            return false;
        _recipients.RemoveFirst(GetNext(0));
        return true;
    }

    /// <summary>Marks the deliveries with a recipient whom the placement holds, moves or has on a drained host.</summary>
    public void Review(UserLocator locator)
    {
        for (var offset = 0; offset < _recipients.Length; offset = GetNext(offset))
        {
            var delivery = GetDelivery(offset);
            var name = delivery.Server.Settings!.Host;
            if (locator.Locate(GetUser(offset)).Host is { IsDrained: false } host && IsSame(host.Name, name))
                continue;
            delivery.OnMoved();
            if (locator.Placement.FindHost(name.ToLowerInvariant()) is { IsFailed: true })
                delivery.Fail(SessionOutcome.ServerDown);
        }
    }

    /// <summary>Logs the recipients that the end of the session leaves without a reply.</summary>
    public void LogRemaining(SessionOutcome outcome)
    {
        for (var offset = 0; offset < _recipients.Length; offset = GetNext(offset))
            session.LogRecipient(GetUser(offset), GetDelivery(offset).Exchange, outcome);
    }

    /// <summary>Works from any state.</summary>
    public void End()
    {
        foreach (var delivery in Deliveries)
            delivery.Close();
        _deliveryCount = _recipientCount = 0;
        _offered = null;
        _waitDeadline = null;
        _recipients.Clear();
        Envelope.Sender.Clear();
    }

    private static bool IsSame(string host, string other) => host.Equals(other, StringComparison.OrdinalIgnoreCase);

    /// <summary>Returns null if the recipient has a delivery, and otherwise whether it has got a reply.</summary>
    private bool? Route(ReadOnlySpan<byte> argument)
    {
        if (_recipientCount == LmtpLimits.MaxRecipients || _deliveryCount > MailboxRules.MaxHosts)
        {
            session.Reply("452 4.5.3 Too many recipients\r\n"u8);
            return true;
        }

        // The servers of the active configuration apply, because the placement refers to those.
        var frontend = session.ActiveFrontend;
        var user = MailPath.GetUser(argument, frontend.Settings.Login!.RecipientDelimiters, stackalloc byte[UserName.MaxLength]);
        var route = Loop.Backends.Users.Route(frontend.Backend, user, out var server);
        // The move for which the recipient would wait may itself be waiting for this message.
        if (route == UserRoute.Wait && Loop.Now < (_waitDeadline ??= Loop.Now + UserRouter.MaxWaitMilliseconds) && !DelaysMove)
            return false;
        if (route != UserRoute.Server)
        {
            Defer(user, exchange: null, UserRouter.GetOutcome(route));
            return true;
        }

        var index = FindOrBegin(server!);
        _offered = _recipients.Length;
        _recipients.Append([(byte)index, (byte)user.Length]);
        _recipients.Append(user);
        return null;
    }

    private int FindOrBegin(LoopServer server)
    {
        for (var i = 0; i < _deliveryCount; i++)
        {
            if (IsSame(_deliveries[i].Server.Settings!.Host, server.Settings!.Host))
                return i;
        }

        if (_deliveryCount == _deliveries.Count)
            _deliveries.Add(new ServerDelivery(session, Envelope));
        _deliveries[_deliveryCount++].Begin(server);
        return _deliveryCount - 1;
    }

    private bool TryFinish(int offset)
    {
        var delivery = GetDelivery(offset);
        if (delivery.NextReply is { IsEmpty: false } reply)
        {
            session.Reply(reply);
            delivery.RemoveReply();
            session.LogRecipient(GetUser(offset), delivery.Exchange, SessionOutcome.ServerClosed);
            return true;
        }

        if (delivery.Failure is not { } failure)
            return false;
        Defer(GetUser(offset), delivery.Exchange, failure);
        return true;
    }

    private void Defer(ReadOnlySpan<byte> user, Exchange? exchange, SessionOutcome outcome)
    {
        session.Reply(outcome is SessionOutcome.Killed or SessionOutcome.QueueTimeout
            ? "451 4.2.1 The mailbox is being moved or maintained. Try again later.\r\n"u8
            : "451 4.4.0 The server of this mailbox is unavailable. Try again later.\r\n"u8);
        session.LogRecipient(user, exchange, outcome);
    }

    private bool Any(Predicate<ServerDelivery> match)
    {
        foreach (var delivery in Deliveries)
        {
            if (match(delivery))
                return true;
        }

        return false;
    }

    private ServerDelivery GetDelivery(int offset) => _deliveries[_recipients.Content[offset]];

    private ReadOnlySpan<byte> GetUser(int offset) => _recipients.Content[(offset + 2)..GetNext(offset)];

    private int GetNext(int offset) => offset + 2 + _recipients.Content[offset + 1];
}
