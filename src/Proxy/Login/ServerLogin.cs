using HaActors.Net.Wire.Http1;

namespace HaActors.Proxy.Login;

/// <summary>What the caller of a <see cref="ServerLogin"/> does after it has sent the request.</summary>
internal enum ServerStep : byte
{
    NeedsInput,

    /// <summary>Relay the reply, and all that follows in both directions.</summary>
    Accepted,

    /// <summary>Relay the reply, and close the server's connection.</summary>
    Refused,

    /// <summary>The server does not take logins now, or speaks another protocol. It has not judged the password.</summary>
    Failed,
}

/// <summary>
/// Repeats a client's login at a server: a state machine from bytes to bytes, without sockets or clocks. It uses the protocol's own
/// commands, which every server has, and SASL PLAIN only for an authorization identity, which those cannot carry.
/// </summary>
internal abstract class ServerLogin
{
    /// <summary>The offset of the server's reply to the login, after the lines that only concern the node.</summary>
    public int ReplyStart { get; private set; }

    /// <summary>The offset after the lines that have been read.</summary>
    public int ReplyEnd { get; private set; }

    public void Begin()
    {
        ReplyStart = ReplyEnd = 0;
        AwaitGreeting();
    }

    /// <param name="input">All that the server has sent, at most <see cref="LoginLimits.MaxInputLength"/> bytes.</param>
    public ServerStep Read(Span<byte> input, ref HeadWriter request)
    {
        int end;
        while ((end = Lines.FindEnd(input, ReplyEnd)) >= 0)
        {
            var line = Lines.TrimEnd(input[ReplyEnd..end]);
            ReplyEnd = end;
            var step = ReadLine(line, ref request);
            if (step != ServerStep.NeedsInput)
                return step;
        }

        return input.Length < LoginLimits.MaxInputLength ? ServerStep.NeedsInput : ServerStep.Failed;
    }

    protected abstract void AwaitGreeting();

    protected abstract ServerStep ReadLine(Span<byte> line, ref HeadWriter request);

    /// <summary>Keeps the lines up to the current one from the client.</summary>
    protected ServerStep SkipLines()
    {
        ReplyStart = ReplyEnd;
        return ServerStep.NeedsInput;
    }
}
