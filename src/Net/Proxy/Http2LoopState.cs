using HaActors.Net.Proxy.Backends;
using HaActors.Net.Proxy.Http;
using HaActors.Net.Proxy.Http2;
using HaActors.Net.Proxy.Http2.FlowControl;
using HaActors.Net.Proxy.Http2.Translation;

namespace HaActors.Net.Proxy;

/// <summary>
/// The state that a loop's HTTP/2 connections share, including the list of connections with pending output. Used by one thread.
/// </summary>
internal sealed class Http2LoopState(EventLoop loop, MemoryBudget budget, ViolationLog violations) : IDisposable
{
    // The maximum number of pooled connection objects, separately for clients and for servers.
    private const int MaxPooled = 256;

    private readonly Stack<Http2ClientConnection> _clients = new(MaxPooled);
    private readonly Stack<Http2ServerConnection> _servers = new(MaxPooled);
    private readonly List<Http2Sender> _pendingFlush = [];

    public StreamMemory Memory { get; } = new(budget);

    public ViolationLog Violations => violations;

    /// <summary>The cache of HPACK-encoded header lines, shared by all heads that this loop encodes.</summary>
    public EncodedFieldCache FieldCache { get; } = new();

    /// <summary>The requests in progress.</summary>
    public SocketTable<StreamSession> Sessions { get; } = new(_ => new StreamSession(loop));

    /// <summary>Converts the request head being decoded.</summary>
    public Http1RequestWriter Request => field ??= new Http1RequestWriter(Memory, loop.Memory.BufferSize);

    /// <summary>Converts the response head being decoded.</summary>
    public Http1ResponseWriter Response => field ??= new Http1ResponseWriter(Memory, loop.Memory.BufferSize);

    /// <summary>Converts the trailers being decoded.</summary>
    public Http1TrailerWriter Trailers => field ??= new Http1TrailerWriter(Memory, loop.Memory.BufferSize);

    public Http2ClientConnection RentClient() => _clients.TryPop(out var client) ? client : new Http2ClientConnection(loop);

    public Http2ServerConnection RentServer() => _servers.TryPop(out var server) ? server : new Http2ServerConnection(loop);

    public void Return(Http2ClientConnection client) => Return(_clients, client);

    public void Return(Http2ServerConnection server) => Return(_servers, server);

    /// <summary>True if frames are held back to be batched with those of a later iteration.</summary>
    public bool HasPendingFlush => _pendingFlush.Count > 0;

    /// <summary>Schedules a connection's output for <see cref="Flush"/>.</summary>
    public void ScheduleFlush(Http2Sender connection) => _pendingFlush.Add(connection);

    /// <summary>Flushes the scheduled connections at the end of a loop iteration.</summary>
    /// <param name="mayHoldBack">
    /// True if another iteration follows immediately. Connections that expect more frames then delay their flush until that iteration.
    /// </param>
    public void Flush(bool mayHoldBack)
    {
        var held = 0;
        // The list may grow during the loop, because streams that are woken can write again.
        for (var i = 0; i < _pendingFlush.Count; i++)
        {
            if (mayHoldBack && _pendingFlush[i].ExpectsMore)
                _pendingFlush[held++] = _pendingFlush[i];
            else
                _pendingFlush[i].Flush();
        }

        _pendingFlush.RemoveRange(held, _pendingFlush.Count - held);
    }

    public void Dispose() => Memory.Dispose();

    private static void Return<T>(Stack<T> free, T each)
    {
        if (free.Count < MaxPooled)
            free.Push(each);
    }
}
