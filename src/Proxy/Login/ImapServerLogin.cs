using HaActors.Net.Wire.Http1;

namespace HaActors.Proxy.Login;

/// <summary>Logs in at an IMAP server with the client's tag, so that the reply can be relayed unchanged.</summary>
internal sealed class ImapServerLogin(Credentials credentials) : ServerLogin
{
    private enum State : byte
    {
        AwaitsGreeting,

        // These three wait for the server's "+".
        OwesName,
        OwesPassword,
        OwesPlain,
        AwaitsReply,
    }

    private State _state;

    protected override void AwaitGreeting() => _state = State.AwaitsGreeting;

    protected override ServerStep ReadLine(Span<byte> line, ref HeadWriter request)
    {
        var tag = Lines.TakeWord(ref line);
        var status = Lines.TakeWord(ref line);
        if (_state == State.AwaitsGreeting)
            return tag.Is("*"u8) && status.Is("OK"u8) ? SendCommand(ref request) : ServerStep.Failed;
        if (tag.Is("+"u8))
            return SendRest(ref request);
        // The client's connection outlasts the server's after a refusal.
        if (tag.Is("*"u8))
            return status.Is("BYE"u8) ? SkipLines() : ServerStep.NeedsInput;
        if (!tag.SequenceEqual(credentials.Tag.Value))
            return ServerStep.Failed;
        if (status.Is("NO"u8) || status.Is("BAD"u8))
            return ServerStep.Refused;
        return status.Is("OK"u8) && _state == State.AwaitsReply ? ServerStep.Accepted : ServerStep.Failed;
    }

    private ServerStep SendCommand(ref HeadWriter request)
    {
        request.Add(credentials.Tag.Value);
        if (!credentials.Identity.IsEmpty)
        {
            request.Add(" AUTHENTICATE PLAIN\r\n"u8);
            _state = State.OwesPlain;
            return SkipLines();
        }

        request.Add(" LOGIN "u8);
        _state = ImapSyntax.TryWriteQuoted(credentials.Name.Value, ref request) ? SendPassword(ref request) : State.OwesName;
        return SkipLines();
    }

    private State SendPassword(ref HeadWriter request)
    {
        request.Add((byte)' ');
        if (!ImapSyntax.TryWriteQuoted(credentials.Password.Value, ref request))
            return State.OwesPassword;
        request.Add("\r\n"u8);
        return State.AwaitsReply;
    }

    private ServerStep SendRest(ref HeadWriter request)
    {
        switch (_state)
        {
            case State.OwesName:
                request.Add(credentials.Name.Value);
                _state = SendPassword(ref request);
                return SkipLines();
            case State.OwesPassword:
                request.Add(credentials.Password.Value);
                request.Add("\r\n"u8);
                break;
            case State.OwesPlain:
                credentials.WritePlain(ref request);
                break;
            default:
                return ServerStep.Failed;
        }

        _state = State.AwaitsReply;
        return SkipLines();
    }
}
