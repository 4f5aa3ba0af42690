using System.Collections.Concurrent;
using HaActors.Net.Common;
using HaActors.Net.Model;
using HaActors.Net.Native.Network;
using HaActors.Net.Traffic.Stats;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Core;
using HaActors.Proxy.Failures;
using HaActors.Proxy.Frontends;
using HaActors.Proxy.Preface;
using HaActors.Proxy.Relay;

namespace HaActors.Proxy.Http;

/// <summary>The origin of an abandoned request, for the list of sessions.</summary>
internal readonly record struct FormerClient(SocketName Address, string Frontend)
{
    public static FormerClient Of(Session session) => new(session.Source, session.Frontend.Name);
}

/// <summary>The abandoned requests of one loop. No client slows them down, so their number is limited.</summary>
internal sealed class AbandonedRequests(EventLoop loop) : IDisposable
{
    private const int MaxCount = 1024;

    private readonly HashSet<AbandonedRequest> _running = [];

    /// <summary>
    /// With <c>maxconn</c>, takes the slot and the connection of a request that has been sent completely, and has no response yet. An
    /// HTTP/2 stream is left to its reset, because that is the only way to notify its server. A node that is draining or stopping keeps
    /// none, because it would wait for them.
    /// </summary>
    public void TakeOver(Exchange exchange, in FormerClient client, in AwaitedVisit visit = default)
    {
        if (exchange is not { State: ExchangeState.Open, HasSlot: true, Connection: { IsStream: false } connection }
            || connection.Server.MaxConnections == ServerLoad.NoLimit || _running.Count == MaxCount || loop.Frontends.IsNodeStopping)
        {
            return;
        }

        var deadline = connection.LastActive + exchange.ServerTimeout();
        if (loop.Now < deadline)
            new AbandonedRequest(loop, _running, client) { Timeouts = exchange.Session.Timeouts }.TakeOver(exchange, deadline, visit);
    }

    /// <summary>Adds those that match the filter to a list of sessions, because the servers' counts include them.</summary>
    public void List(SessionFilter filter, int max, ConcurrentBag<SessionInfo> into)
    {
        foreach (var request in _running.Where(request => request.Matches(filter)).Take(max))
            into.Add(request.Describe());
    }

    /// <summary>Ends those that match the filter, and returns their number.</summary>
    public int Kill(SessionFilter filter)
    {
        var matching = _running.Where(request => request.Matches(filter)).ToList();
        matching.ForEach(request => request.End());
        return matching.Count;
    }

    public void Dispose() => Kill(new SessionFilter());
}

/// <summary>
/// Keeps the slot of a request whose client has left, because most servers finish such a request. It closes its sending side at once, so
/// that the others can cancel it. It ends when the server responds or closes, or at the server timeout. Used only on the loop's thread.
/// </summary>
internal sealed class AbandonedRequest(EventLoop loop, HashSet<AbandonedRequest> running, FormerClient client)
    : WheelTimer, IExchangeClient, IExchangeOwner, IResumable
{
    private readonly long _id = loop.Frontends.NextSessionId();
    private PendingInput _pending = new(loop);
    private ClientEndpoints _endpoints;
    private Exchange _exchange = null!;
    private AwaitedVisit _visit;
    private long _sentAt;
    private long _deadline;
    private bool _isScheduled;

    /// <summary>Has no socket.</summary>
    public Connection Client { get; } = new(loop);

    public ref ClientEndpoints Endpoints => ref _endpoints;

    public required TrafficTimeouts Timeouts { get; init; }

    public void TakeOver(Exchange exchange, long deadline, in AwaitedVisit visit)
    {
        _visit = visit;
        visit.Begin(loop.Now);
        _exchange = new Exchange(this, this, reuse: null);
        running.Add(this);
        _exchange.TakeOver(exchange);
        _sentAt = _exchange.Connection!.LastActive;
        // Nothing else would show that the server's machine has rebooted, or has lost its power.
        Sockets.StartShortKeepAlive(_exchange.Connection.Fd);
        _exchange.Connection.ShutdownSend();
        _deadline = deadline;
        loop.Wheel.Set(this, deadline);
        ScheduleResume();
    }

    public bool Matches(SessionFilter filter) => (filter.Id ?? _id) == _id && (filter.Frontend ?? client.Frontend) == client.Frontend
        && (filter.Backend is null || filter.Backend == _exchange.Backend!.Name)
        && (filter.Server is null || filter.Server == _exchange.Server!.Name);

    public SessionInfo Describe() => new(
        _id, client.Address.ToEndPoint(), client.Frontend, _exchange.Backend!.Name, _exchange.Server!.Name, SessionPhase.Response,
        TimeSpan.FromMilliseconds(loop.Now - _sentAt), BytesIn: 0, BytesOut: 0);

    public void Process()
    {
        if (!running.Contains(this))
            return;
        var result = _pending.Receive(_exchange.Connection!, out var available);
        if (result == ReceiveResult.Bytes && !ReadHead(available))
            ScheduleResume();
        else if (result != ReceiveResult.Nothing)
            End();
    }

    public override void Expire()
    {
        if (loop.Now < _deadline)
            loop.Wheel.Set(this, _deadline);
        else
            End();
    }

    public void Resume()
    {
        _isScheduled = false;
        Process();
    }

    public void End()
    {
        if (!running.Remove(this))
            return;
        loop.Wheel.Cancel(this);
        _pending.Clear();
        _exchange.Release();
    }

    public void OnFault() => End();

    public void CountBytes(long bytesIn, long bytesOut)
    {
    }

    // The connection is open from the start, and is never replaced.
    public void OnConnected() => throw new InvalidOperationException();

    /// <summary>Returns false while the final head is still to come.</summary>
    private bool ReadHead(int available)
    {
        var head = loop.Messages.Response;
        var error = head.Parse(loop.Memory.Input[..available], isHeadResponse: false);
        if (error == HeadError.Incomplete && available < loop.Memory.BufferSize)
        {
            _pending.Store(0, available, isUnread: false);
            return false;
        }

        if (error == HeadError.None && head.IsInterim)
        {
            _pending.Store(head.Length, available - head.Length, isUnread: true);
            return false;
        }

        if (error == HeadError.None)
            _visit.OnResponse(head.Status, loop.Now);

        // The close may have caused an error, so the response says nothing about the server's health.
        if (error == HeadError.None && head.Status < 500)
            _exchange.Backend!.WaitingRoom?.CountResponse(loop.Now);
        return true;
    }

    private void ScheduleResume()
    {
        if (!_isScheduled)
            loop.ScheduleResume(this);
        _isScheduled = true;
    }
}
