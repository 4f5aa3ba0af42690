using HaActors.Net.Common;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Core;
using HaActors.Proxy.Failures;
using HaActors.Proxy.Frontends;
using HaActors.Proxy.Log;
using HaActors.Proxy.Messages;
using HaActors.Proxy.Pipeline;
using HaActors.Proxy.Preface;
using HaActors.Proxy.Relay;

namespace HaActors.Proxy.Http;

/// <summary>The background requests of one loop. No client slows them down, so their number is limited.</summary>
internal sealed class BackgroundRequests(EventLoop loop) : IDisposable
{
    private const int MaxCount = 64;

    private readonly HashSet<BackgroundRequest> _running = [];

    /// <summary>Sends a GET request to its backend for <see cref="RequestContext.BackgroundReceiver"/>, if there is room.</summary>
    public void Start(RequestContext request)
    {
        var record = default(HttpRecord);
        var head = ForwardedRequest.Encode(request, ref record, length: null, out var bound);
        if (head.IsEmpty || _running.Count == MaxCount)
            return;
        var started = new BackgroundRequest(loop, head.ToArray(), request.BackgroundReceiver!, _running)
        {
            Timeouts = request.Frontend.Settings.Timeouts,
        };
        request.BackgroundReceiver = null;
        started.Start(request, bound);
    }

    /// <summary>Continues a request whose client no longer waits, if its interceptor still wants the response and there is room.</summary>
    public void TakeOver(Session session, HttpRequest request, HttpResponse response, Exchange exchange, in AwaitedVisit visit = default)
    {
        var canContinue = exchange is { State: ExchangeState.Open, Connection.IsPrivate: false }
            && request.Upstream.State == PumpState.Finished && !response.HasPartialHead && _running.Count < MaxCount
            && loop.Layers.Get<HeldSlots>().CanHold(exchange.Server!, isRead: true) && !BrowserContent.RequestsEvents(request.Context!);
        if (!canContinue || request.Context!.Interceptor!.Detach() is not { } receiver)
            return;
        exchange.CountBytes(0, response.Body.TakeByteCount());
        var continued = new BackgroundRequest(loop, [], receiver, _running) { Timeouts = request.Context.Frontend.Settings.Timeouts };
        continued.TakeOver(response, exchange, new FormerClient(session), visit);
    }

    public void Dispose()
    {
        foreach (var request in _running.ToList())
            request.End();
    }
}

/// <summary>A request whose client has left or already has a response. It is not logged. Used only on the loop's thread.</summary>
/// <param name="message">Empty if the client's session has sent it.</param>
internal sealed class BackgroundRequest(EventLoop loop, byte[] message, IResponseReceiver receiver, HashSet<BackgroundRequest> running)
    : WheelTimer, IExchangeClient, IExchangeOwner, IResumable
{
    private static readonly BodyFilterChain NoFilters = new();

    private readonly HeldSlots _slots = loop.Layers.Get<HeldSlots>();
    private readonly Pump _request = new();
    private readonly Pump _body = new();
    private PendingInput _pending = new(loop);
    private ClientEndpoints _endpoints;
    private Exchange _exchange = null!;
    private AwaitedVisit _visit;
    private HeldSlot? _slot;    // set if the client has left
    private bool _hasBegun;
    private bool _hasHead;
    private bool _keepsAlive;
    private bool _isScheduled;

    /// <summary>Has no socket.</summary>
    public Connection Client { get; } = new(loop);

    public ref ClientEndpoints Endpoints => ref _endpoints;

    public required TrafficTimeouts Timeouts { get; init; }

    private ServerConnection Server => _exchange.Connection!;

    /// <param name="bound">The server named by a persistence cookie, or null.</param>
    public void Start(RequestContext request, LoopServer? bound)
    {
        running.Add(this);
        _endpoints.Set(request.Client.Source, request.Client.Destination);
        _exchange = new Exchange(this, this, new ConnectionReuse { IsIdempotent = true });
        _exchange.Reset();
        _exchange.Backend = request.Backend;
        _exchange.ReadHost(request.Backend!, message);
        ScheduleResume();
        _exchange.AcquireServer(
            request.Backend!.HashRequest(request.View(request.ChangesIfAny)),
            bound,
            RequestTraits.Of(request.Head, request.Bytes, isRepeatable: false));
    }

    public void TakeOver(HttpResponse response, Exchange exchange, FormerClient client, in AwaitedVisit visit)
    {
        _visit = visit;
        visit.Begin(loop.Now);
        running.Add(this);
        _slot = _slots.Add(exchange, client, isRead: true, End);
        _exchange = new Exchange(this, this, new ConnectionReuse());
        _exchange.TakeOver(exchange);
        _request.BeginContent(default, Server);
        _hasBegun = response.HasBegun;
        _hasHead = receiver.IsReceiving;
        _keepsAlive = response.ServerKeepAlive;
        if (_hasHead)
            _body.TakeInput(response.Body);
        loop.Wheel.Set(this, loop.Now + _exchange.ServerTimeout());
        ScheduleResume();
    }

    public void CountBytes(long bytesIn, long bytesOut)
    {
    }

    public void OnConnected()
    {
        _request.Release();
        _request.BeginContent(default, Server);
        _request.Deliver(default, message);
        loop.Wheel.Set(this, loop.Now + _exchange.ServerTimeout());
    }

    public void Rewind() => ScheduleResume();

    public void Resume()
    {
        _isScheduled = false;
        Process();
    }

    public void Process()
    {
        if (!running.Contains(this))
            return;
        if (_exchange.Failure is not null)
            Fail();
        else if (_exchange.State == ExchangeState.Open && _request.Run() == PumpState.SinkBroken && !_hasBegun)
            OnServerClosed();
        else if (_exchange.State == ExchangeState.Open)
            Receive();
    }

    public override void Expire()
    {
        if (_exchange.State != ExchangeState.Open)
            return;
        var deadline = Server.LastActive + _exchange.ServerTimeout();
        if (loop.Now < deadline)
            loop.Wheel.Set(this, deadline);
        else
            OnBadResponse();
    }

    public void OnFault() => End();

    public void End()
    {
        if (!running.Remove(this))
            return;
        loop.Wheel.Cancel(this);
        _pending.Clear();
        _request.Release();
        if (_slot is not null)
            _slots.Remove(_slot);
        _exchange.Release();
        receiver.Release();
    }

    /// <summary>Reads once, and continues after the other sessions have had their turn.</summary>
    private void Receive()
    {
        var result = _pending.Receive(Server, out var available);
        if (result == ReceiveResult.Nothing)
            return;
        ScheduleResume();
        if (result == ReceiveResult.Bytes && !_hasHead)
            ReadHead(available);
        else if (result == ReceiveResult.Bytes)
            ReadBody(0, available);
        // A stream of unknown length ends like a connection.
        else if (result == ReceiveResult.Closed && _hasHead && HasFramedBodyEnded())
            ReadBody(0, 0);
        else
            OnServerClosed();
    }

    private bool HasFramedBodyEnded() => !Server.Protocol.UsesChunkedCoding && _body.ConsumeInput(0, 0).IsEmpty && _body.IsAllRead;

    private void ReadHead(int available)
    {
        _hasBegun = true;
        var head = loop.Messages.Response;
        var bytes = loop.Memory.Input[..available];
        var error = head.Parse(bytes, isHeadResponse: false);
        if (error == HeadError.Incomplete && available < loop.Memory.BufferSize)
            _pending.Store(0, available, isUnread: false);
        else if (error != HeadError.None || head.Status == 101)
            OnBadResponse();
        else if (head.IsInterim)
            _pending.Store(head.Length, available - head.Length, isUnread: true);
        else
            OnFinalHead(head, bytes);
    }

    private void OnFinalHead(ResponseHead head, ReadOnlySpan<byte> bytes)
    {
        _hasHead = true;
        _keepsAlive = head.KeepsAlive && !ConnectionAuth.IsChallenge(head, bytes) && !_exchange.Backend!.Settings.Http.ServerClose;
        _pending.Clear();
        Server.Server.RecordResponse(head.Status);
        _exchange.Failover?.OnResponse(head.Status);
        _visit.OnResponse(head.Status, loop.Now);
        receiver.OnHead(head, bytes);
        _body.Begin(head.Body, head.ContentLength, Server, null);
        _body.SetOutput(BodyKind.UntilClose, NoFilters);
        ReadBody(head.Length, bytes.Length - head.Length);
    }

    private void ReadBody(int at, int count)
    {
        var data = _body.ConsumeInput(LoopMemory.BufferMargin + at, count);
        if (_body.State == PumpState.Malformed)
        {
            OnBadResponse();
            return;
        }

        receiver.Transform(data, _body.IsAllRead);
        if (_body is { IsAllRead: true, ExcessLength: 0 } && _keepsAlive && _request.State == PumpState.Finished)
            _exchange.Finish(clientKeepAlive: false);
        if (_body.IsAllRead || !receiver.IsReceiving)
            End();
    }

    /// <summary>An idle connection may close just as it is reused. That is not a server error.</summary>
    private void OnServerClosed()
    {
        if (_hasBegun || Server.Uses == 0)
            OnBadResponse();
        else if (message.Length == 0)
            End();
        else if (Server.WasRefused)
            _exchange.OnStreamRefused();
        else if (!RetryPolicy.IsStale(_exchange) || !_exchange.TryAgain(AttemptFailure.Stale, SessionOutcome.ServerReset))
            OnBadResponse();
    }

    private void OnBadResponse()
    {
        Server.Server.RecordBadResponse();
        Fail();
    }

    private void Fail()
    {
        if (!_hasHead)
            receiver.OnFailure();
        End();
    }

    private void ScheduleResume()
    {
        if (!_isScheduled)
            loop.ScheduleResume(this);
        _isScheduled = true;
    }
}
