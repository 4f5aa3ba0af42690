namespace HaActors.Net.Proxy.Http2;

/// <summary>What the HTTP/2 connections of a loop share, and who of them has something to send. Used by one thread.</summary>
internal sealed class LoopStreams(EventLoop loop, MemoryBudget budget, ViolationLog violations) : IDisposable
{
    // Of either kind.
    private const int Kept = 256;

    private readonly Stack<ClientStreams> _clients = new(Kept);
    private readonly Stack<ServerStreams> _servers = new(Kept);
    private readonly List<Http2Sender> _written = [];

    public StreamMemory Memory { get; } = new(budget);

    public ViolationLog Violations => violations;

    /// <summary>Of all heads.</summary>
    public FieldMemo Fields { get; } = new();

    /// <summary>Requests that are under way.</summary>
    public SocketTable<StreamSession> Sessions { get; } = new(_ => new StreamSession(loop));

    /// <summary>For the request that is being read.</summary>
    public RequestText Request => field ??= new RequestText(Memory, loop.Memory.BufferSize);

    /// <summary>For the answer that is being read.</summary>
    public AnswerText Answer => field ??= new AnswerText(Memory, loop.Memory.BufferSize);

    /// <summary>For the trailers that are being read.</summary>
    public TrailerText Trailers => field ??= new TrailerText(Memory, loop.Memory.BufferSize);

    public ClientStreams RentClient() => _clients.TryPop(out var client) ? client : new ClientStreams(loop);

    public ServerStreams RentServer() => _servers.TryPop(out var server) ? server : new ServerStreams(loop);

    public void Return(ClientStreams client) => Return(_clients, client);

    public void Return(ServerStreams server) => Return(_servers, server);

    /// <summary>Frames wait for others that may come in another turn.</summary>
    public bool HoldsBack => _written.Count > 0;

    /// <summary>Has a connection send what it has written when <see cref="Flush"/> says so.</summary>
    public void FlushLater(Http2Sender connection) => _written.Add(connection);

    /// <summary>The loop's turn ends: connections send what they have written.</summary>
    /// <param name="mayHoldBack">Another turn follows at once: those that expect more wait for it.</param>
    public void Flush(bool mayHoldBack)
    {
        var held = 0;
        // Streams that get room may write again.
        for (var i = 0; i < _written.Count; i++)
        {
            if (mayHoldBack && _written[i].ExpectsMore)
                _written[held++] = _written[i];
            else
                _written[i].Flush();
        }

        _written.RemoveRange(held, _written.Count - held);
    }

    public void Dispose() => Memory.Dispose();

    private static void Return<T>(Stack<T> free, T each)
    {
        if (free.Count < Kept)
            free.Push(each);
    }
}
