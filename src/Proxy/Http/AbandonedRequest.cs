using HaActors.Net.Common;
using HaActors.Net.Model;
using HaActors.Net.Native.Network;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Core;
using HaActors.Proxy.Failures;
using HaActors.Proxy.Preface;
using HaActors.Proxy.Relay;

namespace HaActors.Proxy.Http;

/// <summary>
/// Keeps the slot of a request whose client has left, because most servers finish such a request. By default it closes its sending side at
/// once, so that the others can cancel it. It ends when the server responds or closes, or at the server timeout. Used only on the loop's
/// thread.
/// </summary>
internal sealed class AbandonedRequest(EventLoop loop) : WheelTimer, IExchangeClient, IExchangeOwner, IResumable
{
    private readonly HeldSlots _slots = loop.Layers.Get<HeldSlots>();
    private PendingInput _pending = new(loop);
    private ClientEndpoints _endpoints;
    private Exchange _exchange = null!;
    private HeldSlot? _slot;    // null after the end
    private AwaitedVisit _visit;
    private long _deadline;
    private bool _isScheduled;

    /// <summary>Has no socket.</summary>
    public Connection Client { get; } = new(loop);

    public ref ClientEndpoints Endpoints => ref _endpoints;

    public required TrafficTimeouts Timeouts { get; init; }

    /// <summary>Takes the slot and the connection of an exchange for which <see cref="Abandonment.KeepsSlot"/> is true.</summary>
    public static void Start(Exchange exchange, FormerClient client, Abandonment how, in AwaitedVisit visit = default) =>
        new AbandonedRequest(exchange.Backend!.Loop) { Timeouts = exchange.Session.Timeouts }.TakeOver(exchange, client, how, visit);

    public void Process()
    {
        if (_slot is null)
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
        if (_slot is null)
            return;
        _slots.Remove(_slot);
        _slot = null;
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

    private void TakeOver(Exchange exchange, FormerClient client, Abandonment how, in AwaitedVisit visit)
    {
        _visit = visit;
        visit.Begin(loop.Now);
        var connection = exchange.Connection!;
        _deadline = connection.LastActive + exchange.ServerTimeout();
        _exchange = new Exchange(this, this, reuse: null);
        _slot = _slots.Add(exchange, client, how.IsRead, End);
        _exchange.TakeOver(exchange);
        // Nothing else would show that the server's machine has rebooted, or has lost its power.
        if (!connection.IsStream)
            Sockets.StartShortKeepAlive(connection.Fd);
        if (how.Action == AbandonAction.HalfClose)
            connection.ShutdownSend();
        loop.Wheel.Set(this, _deadline);
        ScheduleResume();
    }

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
