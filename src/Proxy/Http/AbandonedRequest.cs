using HaActors.Net.Common;
using HaActors.Net.Model;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Core;
using HaActors.Proxy.Preface;
using HaActors.Proxy.Relay;

namespace HaActors.Proxy.Http;

/// <summary>The abandoned requests of one loop. No client slows them down, so their number is limited.</summary>
internal sealed class AbandonedRequests(EventLoop loop) : IDisposable
{
    private const int MaxCount = 1024;

    private readonly HashSet<AbandonedRequest> _running = [];

    /// <summary>
    /// With <c>maxconn</c>, takes the slot and the connection of a request that has been sent completely, and has no response yet. An
    /// HTTP/2 stream is left to its reset, because that is the only way to notify its server.
    /// </summary>
    public void TakeOver(Exchange exchange)
    {
        if (exchange is not { State: ExchangeState.Open, HasSlot: true, Connection: { IsStream: false } connection }
            || connection.Server.MaxConnections == ServerLoad.NoLimit || _running.Count == MaxCount)
        {
            return;
        }

        var deadline = connection.LastActive + exchange.ServerTimeout();
        if (loop.Now < deadline)
            new AbandonedRequest(loop, _running) { Timeouts = exchange.Session.Timeouts }.TakeOver(exchange, deadline);
    }

    public void Dispose() => _running.ToList().ForEach(request => request.End());
}

/// <summary>
/// Keeps the slot of a request whose client has left, because most servers finish such a request. It closes its sending side at once, so
/// that the others can cancel it. It ends when the server responds or closes, or at the server timeout. Used only on the loop's thread.
/// </summary>
internal sealed class AbandonedRequest(EventLoop loop, HashSet<AbandonedRequest> running)
    : WheelTimer, IExchangeClient, IExchangeOwner, IResumable
{
    private PendingInput _pending = new(loop);
    private ClientEndpoints _endpoints;
    private Exchange _exchange = null!;
    private long _deadline;
    private bool _isScheduled;

    /// <summary>Has no socket.</summary>
    public Connection Client { get; } = new(loop);

    public ref ClientEndpoints Endpoints => ref _endpoints;

    public required TrafficTimeouts Timeouts { get; init; }

    public void TakeOver(Exchange exchange, long deadline)
    {
        _exchange = new Exchange(this, this, reuse: null);
        running.Add(this);
        _exchange.TakeOver(exchange);
        _exchange.Connection!.ShutdownSend();
        _deadline = deadline;
        loop.Wheel.Set(this, deadline);
        ScheduleResume();
    }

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
