using HaActors.Net.Native;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Core;
using HaActors.Proxy.Frontends;
using HaActors.Proxy.Http2;
using HaActors.Proxy.Http2.Translation;

namespace HaActors.Proxy.Http;

/// <summary>
/// One request of an HTTP/2 client, processed like any other HTTP request. Owned by one loop and reused for successive requests.
/// </summary>
internal sealed class StreamSession : HttpSession, IStreamOwner
{
    private readonly Http2Stream _stream;

    public StreamSession(EventLoop loop)
        : base(loop)
    {
        _stream = new Http2Stream(loop.Streams.Memory, this);
        _stream.Ticket.Client = Client;
    }

    /// <summary>Starts a request whose headers have been decoded.</summary>
    /// <param name="owner">The session that owns the client connection.</param>
    /// <param name="isEnd">True if there is no body.</param>
    public void Start(HttpSession owner, Http2Connection connection, int id, Http1RequestWriter request, bool isEnd)
    {
        BeginStream(owner, _stream);
        _stream.Open(connection, id, request.IsHead ? OutgoingMessageKind.HeadResponse : OutgoingMessageKind.Response);
        connection.Scheduler.Queue.Open(_stream.Ticket, request.Priority is { } priority && FollowsPriorities ? priority : null);
        _stream.ReceiveHead(request, isEnd);
    }

    public void OnStreamEvent(EpollEvents events) => OnEvent(events);

    protected override void Release(SessionOutcome outcome) => Loop.Frontends.StreamSessions.Return(this);
}
