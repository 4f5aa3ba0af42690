using HaActors.Net.Wire.Http1;

namespace HaActors.Proxy.Login;

/// <summary>Logs in at a POP3 server.</summary>
internal sealed class Pop3ServerLogin(Credentials credentials) : ServerLogin
{
    private enum State : byte
    {
        AwaitsGreeting,
        OwesPassword,
        OwesPlain,
        AwaitsReply,
    }

    private State _state;

    protected override void AwaitGreeting() => _state = State.AwaitsGreeting;

    protected override ServerStep ReadLine(Span<byte> line, ref HeadWriter request)
    {
        var status = Lines.TakeWord(ref line);
        if (status.Is("-ERR"u8))
            return _state == State.AwaitsGreeting ? ServerStep.Failed : ServerStep.Refused;
        if (!status.Is(_state == State.OwesPlain ? "+"u8 : "+OK"u8))
            return ServerStep.Failed;
        switch (_state)
        {
            case State.AwaitsGreeting when credentials.Identity.IsEmpty:
                Send("USER "u8, credentials.Name.Value, ref request);
                _state = State.OwesPassword;
                break;
            case State.AwaitsGreeting:
                Send("AUTH "u8, "PLAIN"u8, ref request);
                _state = State.OwesPlain;
                break;
            case State.OwesPassword:
                Send("PASS "u8, credentials.Password.Value, ref request);
                _state = State.AwaitsReply;
                break;
            case State.OwesPlain:
                credentials.WritePlain(ref request);
                _state = State.AwaitsReply;
                break;
            default:
                return ServerStep.Accepted;
        }

        return SkipLines();
    }

    private static void Send(ReadOnlySpan<byte> command, ReadOnlySpan<byte> argument, ref HeadWriter request)
    {
        request.Add(command);
        request.Add(argument);
        request.Add("\r\n"u8);
    }
}
