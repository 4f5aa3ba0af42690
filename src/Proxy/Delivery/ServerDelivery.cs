using HaActors.Net.Native.Network;
using HaActors.Net.Traffic.Stats;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Frontends;
using HaActors.Proxy.Lmtp;

namespace HaActors.Proxy.Delivery;

/// <summary>
/// The delivery of one message to one server, on a connection of its own. It collects the server's replies to RCPT and to the message. Any
/// other result ends it with a <see cref="Failure"/> and a reset, so that the server discards an unfinished message. Reused by its session.
/// </summary>
internal sealed class ServerDelivery : IExchangeOwner
{
    // After this silence, keepalive probes find out whether the server's machine still runs.
    private const int ProbeDelayMilliseconds = 2000;

    private readonly Session _session;
    private readonly Envelope _envelope;
    private readonly ByteBuffer _input;
    private readonly ByteBuffer _output;
    private Stage _stage;
    private int _replyBytes;    // the start of the input, which has the replies for the client
    private int _accepted;      // the recipients that have yet to get the reply to the message
    private long _deadline;
    private long _probedAt;     // the connection's LastActive when the probes began
    private long? _moveDeadline;

    public ServerDelivery(Session session, Envelope envelope)
    {
        _session = session;
        _envelope = envelope;
        _input = new ByteBuffer(session.Client.Loop.Memory);
        _output = new ByteBuffer(session.Client.Loop.Memory);
        Exchange = new Exchange(session, this, reuse: null);
    }

    private enum Stage : byte
    {
        Ended,

        /// <summary>The server has refused MAIL. That reply stands for each recipient.</summary>
        Refused,
        Connecting,
        Greeting,
        Hello,
        Sender,
        Recipient,
        Data,
        Ready,
        Message,
        Storing,
    }

    public Exchange Exchange { get; }

    public LoopServer Server { get; private set; } = null!;

    public SessionOutcome? Failure { get; private set; }

    public bool IsRunning => _stage >= Stage.Connecting;

    /// <summary>True while a move or drain must wait for this delivery.</summary>
    public bool DelaysMove => IsRunning && _moveDeadline is not null;

    /// <summary>True if the server has yet to accept DATA, or an earlier part of the message.</summary>
    public bool IsBusy => _stage == Stage.Data || !_output.IsEmpty;

    public int BufferedBytes => _input.Length + _output.Length;

    /// <summary>The next reply for the client, or empty.</summary>
    public ReadOnlySpan<byte> NextReply => _replyBytes == 0 ? default : _input.Content[..LmtpReply.Read(_input.Content).Length];

    private long Now => _session.Client.Loop.Now;

    public void Begin(LoopServer server)
    {
        Server = server;
        Failure = null;
        _moveDeadline = null;
        _accepted = 0;
        Exchange.Reset();
        Exchange.Backend = server.Backend;
        Enter(Stage.Connecting, LmtpLimits.OpeningMilliseconds);
        Exchange.AcquireServer(0, bound: server);
        Advance();
    }

    /// <summary>Sends RCPT once the server is ready. Call it until there is a <see cref="NextReply"/>, or the delivery ends.</summary>
    public void OfferRecipient(ReadOnlySpan<byte> argument)
    {
        if (_stage != Stage.Ready || _replyBytes > 0)
            return;
        Enter(Stage.Recipient, LmtpLimits.CommandMilliseconds);
        SendLine("RCPT TO:"u8, argument);
    }

    public void RemoveReply()
    {
        var length = _stage == Stage.Refused ? 0 : NextReply.Length;
        _input.RemoveFirst(length);
        _replyBytes -= length;
    }

    public void BeginMessage()
    {
        if (_accepted == 0)
            Close();
        if (_stage != Stage.Ready)
            return;
        Enter(Stage.Data, LmtpLimits.CommandMilliseconds);
        SendLine("DATA"u8, default);
    }

    /// <summary>Passes a part of the message on. The delivery must not be <see cref="IsBusy"/>.</summary>
    public void Send(ReadOnlySpan<byte> part, MessageStop stop)
    {
        if (_stage != Stage.Message)
            return;
        _output.Append(part);
        if (stop == MessageStop.AmbiguousDot)
            _output.Append("."u8);
        Server.CountBytes(part.Length, 0);
        if (stop == MessageStop.End)
            Enter(Stage.Storing, LmtpLimits.MessageMilliseconds);
        Flush();
    }

    /// <summary>Records that a recipient no longer belongs on this server.</summary>
    public void OnMoved() => _moveDeadline ??= Now + LmtpLimits.MoveMilliseconds;

    /// <summary>Makes as much progress as possible. Call it for each event, and at least once a second.</summary>
    public void Advance()
    {
        if (_stage == Stage.Connecting && Exchange.Failure is { } failure)
            Fail(failure);
        if (_stage > Stage.Connecting)
            Flush();
        while (_stage > Stage.Connecting && _replyBytes < LmtpLimits.MaxWaitingReplyBytes && TryRead())
        {
        }

        if (IsRunning)
            CheckTimes();
    }

    /// <summary>Ends a running delivery. The replies that have arrived stay available.</summary>
    public void Fail(SessionOutcome failure)
    {
        if (!IsRunning)
            return;
        Failure = failure;
        Disconnect(abort: true);
    }

    /// <summary>Works from any state.</summary>
    public void Close()
    {
        if (_stage == Stage.Ready)
            Quit();
        Disconnect(abort: true);
        _replyBytes = 0;
        _input.Clear();
    }

    void IExchangeOwner.OnConnected()
    {
        if (_session.Frontend.Format.NeedsSource)
            Exchange.RecordSource();
        // The last packet of the TCP handshake waits for data, and the server sends first.
        Exchange.Connection!.QuickAck();
        _stage = Stage.Greeting;
    }

    void IExchangeOwner.OnServerLost()
    {
        Fail(SessionOutcome.ServerReset);
        _session.ScheduleResume();
    }

    void IExchangeOwner.Process() => _session.Process();

    /// <summary>Returns false if it must wait for the server.</summary>
    private bool TryRead()
    {
        var unread = _input.Content[_replyBytes..];
        var reply = LmtpReply.Read(unread);
        // An early reply could be taken for that to the message.
        var isEarly = !unread.IsEmpty && (_stage is Stage.Ready or Stage.Message || !_output.IsEmpty);
        if (reply.Length < 0 || isEarly)
        {
            Fail(SessionOutcome.BadResponse);
            return false;
        }

        if (reply.Length > 0)
        {
            OnReply(reply, unread[..reply.Length]);
            return true;
        }

        var received = _input.Receive(Exchange.Connection!);
        Server.CountBytes(0, received);
        if (received < 0)
            Fail(SessionOutcome.ServerReset);
        return received > 0;
    }

    private void OnReply(LmtpReply reply, ReadOnlySpan<byte> text)
    {
        // 421 concerns the connection, and would make the client give up the other servers' recipients too.
        var isVerdict = reply.Code is < 300 or >= 400 and not 421;
        switch (_stage)
        {
            case Stage.Greeting when reply.Code == 220:
                Continue(Stage.Hello, reply);
                SendLine("LHLO "u8, _envelope.Hello.Content);
                break;
            case Stage.Hello when reply.Code == 250:
                var command = new HeadWriter(stackalloc byte[LmtpLimits.MaxCommandLength + 1]);
                MailPath.WriteMailCommand(_envelope.Sender.Content, LmtpReply.ReadExtensions(text), ref command);
                Server.RecordSuccess();
                Continue(Stage.Sender, reply);
                _output.Append(command.Written);
                Flush();
                break;
            case Stage.Sender when reply.IsPositive:
                Continue(Stage.Ready, reply);
                break;
            case Stage.Sender when isVerdict:
                _replyBytes = reply.Length;
                Quit();
                _stage = Stage.Refused;
                break;
            case Stage.Recipient when isVerdict:
                _replyBytes = reply.Length;
                _accepted += reply.IsPositive ? 1 : 0;
                _stage = Stage.Ready;
                break;
            case Stage.Data when reply.Code == 354:
                Continue(Stage.Message, reply);
                break;
            case Stage.Storing when isVerdict:
                _replyBytes += reply.Length;
                if (--_accepted == 0)
                    Quit();
                break;
            default:
                Fail(SessionOutcome.BadResponse);
                break;
        }
    }

    private void CheckTimes()
    {
        var connection = _stage == Stage.Connecting ? null : Exchange.Connection;
        if (connection is not null && Now - connection.LastActive >= ProbeDelayMilliseconds && _probedAt != connection.LastActive)
        {
            _probedAt = connection.LastActive;
            Sockets.StartShortKeepAlive(connection.Fd);
        }

        // Once the server has the whole message, a reset would not stop it from storing that.
        if (Now >= _moveDeadline && _stage != Stage.Storing)
            Fail(SessionOutcome.Killed);
        else if (IsOverdue())
            Fail(connection is null ? SessionOutcome.ConnectTimeout : SessionOutcome.ServerTimeout);
    }

    private bool IsOverdue() => _stage switch
    {
        Stage.Ready => false,
        Stage.Message => !_output.IsEmpty && Now >= Exchange.Connection!.GetLastProgress() + Limit(LmtpLimits.CommandMilliseconds),
        _ => Now >= _deadline,
    };

    private long Limit(long milliseconds) => Exchange.TunnelTimeout() is > 0 and var own ? Math.Min(own, milliseconds) : milliseconds;

    private void Enter(Stage stage, long milliseconds)
    {
        _stage = stage;
        _deadline = Now + Limit(milliseconds);
    }

    private void Continue(Stage stage, LmtpReply reply)
    {
        _stage = stage;
        _input.RemoveFirst(reply.Length);
    }

    private void SendLine(ReadOnlySpan<byte> verb, ReadOnlySpan<byte> argument)
    {
        _output.Append(verb);
        _output.Append(argument);
        _output.Append("\r\n"u8);
        Flush();
    }

    private void Flush()
    {
        if (!_output.TryFlush(Exchange.Connection!))
            Fail(SessionOutcome.ServerReset);
    }

    private void Quit()
    {
        Exchange.Connection!.Send("QUIT\r\n"u8);
        Disconnect(abort: false);
    }

    private void Disconnect(bool abort)
    {
        _stage = Stage.Ended;
        _output.Clear();
        _input.Truncate(_replyBytes);
        Exchange.Disconnect(abort);
        Exchange.Release();
    }
}
