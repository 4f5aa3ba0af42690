using HaActors.Net.Native.Tls;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Lmtp;

namespace HaActors.Proxy.Delivery;

/// <content>The dialogue with the client. Each step returns false if the session must wait for an event.</content>
internal sealed partial class LmtpSession
{
    private MessageScanner _scanner;
    private bool _hasHadMessage;
    private int _errors;

    private static ReadOnlySpan<byte> Closing => "421 4.3.2 Closing this connection. Try again later.\r\n"u8;

    private static ReadOnlySpan<byte> Ok => "250 2.0.0 OK\r\n"u8;

    private bool OffersTls => Frontend.Tls is not null && !IsTls;

    private bool TryExecute()
    {
        var command = LmtpCommand.Read(_input.Content);
        if (command.Verb == LmtpVerb.Incomplete)
            return TryReceive();

        if (command.Verb == LmtpVerb.Recipient && _stage != Stage.Idle)
        {
            _stage = Stage.Recipient;
            if (!_transaction.TryAddRecipient(command.Argument))
                return false;
            _stage = Stage.Envelope;
            _errors = 0;
        }
        else if (Execute(command) is { IsEmpty: false } error)
        {
            Refuse(error, isFatal: command.Verb == LmtpVerb.TooLong);
        }
        else
        {
            _errors = 0;
        }

        // STARTTLS has discarded the input.
        _input.RemoveFirst(Math.Min(command.Length, _input.Length));
        return true;
    }

    /// <summary>Returns the reply to an invalid command, or empty. No such reply bounces a message that a server might accept.</summary>
    private ReadOnlySpan<byte> Execute(scoped LmtpCommand command)
    {
        switch (command.Verb)
        {
            case LmtpVerb.Hello:
                Greet(command.Argument);
                break;
            case LmtpVerb.Mail when _stage == Stage.Idle && !_transaction.Envelope.Hello.IsEmpty:
                BeginTransaction(command.Argument);
                break;
            case LmtpVerb.Data when _transaction.HasRecipients:
                BeginMessage();
                break;
            case LmtpVerb.Reset:
                // Postfix probes a cached connection with RSET, and opens another if that fails.
                if (_stage != Stage.Idle || !_hasHadMessage || !TryDismiss())
                    Reply(Ok);
                EndTransaction();
                break;
            case LmtpVerb.Noop:
                Reply(Ok);
                break;
            case LmtpVerb.Verify:
                Reply("252 2.5.0 Use RCPT instead\r\n"u8);
                break;
            case LmtpVerb.StartTls when _stage == Stage.Idle && OffersTls:
                StartTls();
                break;
            case LmtpVerb.Quit:
                Reply("221 2.0.0 Bye\r\n"u8);
                _ending = SessionOutcome.ClientClosed;
                break;
            case LmtpVerb.Data:
                return "503 5.5.1 No valid recipients\r\n"u8;
            case LmtpVerb.Mail or LmtpVerb.Recipient:
                return "503 5.5.1 Bad sequence of commands\r\n"u8;
            case LmtpVerb.Unsafe:
                return "451 4.5.2 The command has a control character\r\n"u8;
            case LmtpVerb.TooLong:
                return "421 4.5.2 The command is too long\r\n"u8;
            default:
                return "500 5.5.1 Unknown command. This is an LMTP server.\r\n"u8;
        }

        return default;
    }

    private void Refuse(ReadOnlySpan<byte> error, bool isFatal)
    {
        var isLast = ++_errors > LmtpLimits.MaxErrorsInARow;
        Reply(isLast ? "421 4.7.0 Too many invalid commands\r\n"u8 : error);
        if (isFatal || isLast)
            _ending = SessionOutcome.BadRequest;
    }

    private void Greet(ReadOnlySpan<byte> name)
    {
        EndTransaction();
        _transaction.Envelope.Hello.Clear();
        _transaction.Envelope.Hello.Append(name);
        Reply("250-haactors\r\n250-8BITMIME\r\n250-ENHANCEDSTATUSCODES\r\n250-SMTPUTF8\r\n"u8);
        if (OffersTls)
            Reply("250-STARTTLS\r\n"u8);
        Reply("250 PIPELINING\r\n"u8);
    }

    // A leaving node still takes the first message of a connection, because the client would defer it.
    private void BeginTransaction(ReadOnlySpan<byte> sender)
    {
        if ((_hasHadMessage || !IsStillAdmitted()) && TryDismiss())
            return;
        _hasHadMessage = true;
        _stage = Stage.Envelope;
        _transaction.Envelope.Sender.Append(sender);
        Reply("250 2.1.0 OK\r\n"u8);
    }

    private void BeginMessage()
    {
        _stage = Stage.Message;
        _scanner = default;
        foreach (var delivery in _transaction.Deliveries)
            delivery.BeginMessage();
        Reply("354 End the message with a dot on a line of its own\r\n"u8);
    }

    private bool TryForward()
    {
        if (_transaction.IsBusy)
            return false;
        var length = _scanner.Scan(_input.Content, out var stop);
        if (length == 0)
            return TryReceive();
        foreach (var delivery in _transaction.Deliveries)
            delivery.Send(_input.Content[..length], stop);
        _input.RemoveFirst(length);
        if (stop == MessageStop.End)
            _stage = Stage.Replies;
        return true;
    }

    private bool TryReply()
    {
        if (!_transaction.TryFinishFirst())
            return false;
        if (!_transaction.HasRecipients)
            EndTransaction();
        return true;
    }

    private void EndTransaction()
    {
        _transaction.End();
        _stage = Stage.Idle;
    }

    private bool IsStillAdmitted() => ActiveFrontend == Frontend || ActiveFrontend.Rules?.StillAdmits(this) != false;

    /// <summary>Ends a session without a transaction if a reload has shut its client out, or if its node or address is leaving.</summary>
    private bool TryDismiss()
    {
        if (_ending is not null || (AllowsKeepAlive && !ActiveFrontend.IsRetired && IsStillAdmitted()))
            return false;
        Reply(Closing);
        _ending = SessionOutcome.ServerClosed;
        return true;
    }

    private void StartTls()
    {
        // Anyone on the path can add commands before the handshake (CVE-2011-0411).
        _input.Clear();
        Client.DiscardInput(out _);
        _transaction.Envelope.Hello.Clear();
        Reply("220 2.0.0 Begin TLS\r\n"u8);
        Flush();
        _stage = Stage.Handshake;
        if (!_output.IsEmpty || !Client.TryStartTls(Frontend.Tls!))
            _ending ??= SessionOutcome.HandshakeFailed;
    }

    private bool TryHandshake()
    {
        var result = Client.Handshake();
        if (result is TlsResult.Ended or TlsResult.Broken)
            _ending = SessionOutcome.HandshakeFailed;
        if (result != TlsResult.Done)
            return false;
        _stage = Stage.Idle;
        return true;
    }
}
