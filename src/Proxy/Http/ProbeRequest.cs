using HaActors.Net.Model;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Core;
using HaActors.Proxy.Preface;
using HaActors.Proxy.Relay;

namespace HaActors.Proxy.Http;

/// <summary>The progress of a <see cref="ProbeRequest"/>.</summary>
internal enum ProbeState
{
    Waiting,

    /// <summary>The server has begun a response, of any status.</summary>
    Responded,

    /// <summary>The server has closed the connection without a response.</summary>
    Closed,

    /// <summary>No connection could be opened.</summary>
    Refused,
}

/// <summary>
/// Sends one request to one server on a new connection. Like a health check, it takes no slot and is neither counted nor logged. Used only
/// on the loop's thread.
/// </summary>
internal sealed class ProbeRequest : IExchangeClient, IExchangeOwner
{
    private readonly ServerProbe _probe;
    private readonly Exchange _exchange;
    private readonly Pump _request = new();
    private PendingInput _input;
    private ClientEndpoints _endpoints;

    public ProbeRequest(ServerProbe probe, LoopServer server)
    {
        _probe = probe;
        Client = new Connection(server.Backend.Loop);
        _input = new PendingInput(Client.Loop);
        _endpoints.Set(probe.Source, probe.Destination);
        _exchange = new Exchange(this, this, new ConnectionReuse());
        _exchange.Probe(server);
        if (_exchange.Failure is not null)
            State = ProbeState.Refused;
    }

    public ProbeState State { get; private set; }

    /// <summary>Has no socket.</summary>
    public Connection Client { get; }

    public ref ClientEndpoints Endpoints => ref _endpoints;

    public TrafficTimeouts Timeouts => _probe.Timeouts;

    public void CountBytes(long bytesIn, long bytesOut)
    {
    }

    public void OnConnected()
    {
        _request.BeginContent(default, _exchange.Connection!);
        _request.Deliver(default, _probe.Message);
    }

    public void Process()
    {
        if (State != ProbeState.Waiting)
            return;
        State = ReadState();
        if (State == ProbeState.Waiting)
            return;
        // Without a reset, which servers would log as an error.
        if (_exchange.Connection is { IsStream: false })
            _exchange.Disconnect(abort: false);
        End();
        _probe.OnProgress();
    }

    public void OnFault() => _probe.OnFault();

    public void End()
    {
        _request.Release();
        _exchange.Release();
    }

    private ProbeState ReadState()
    {
        if (_exchange.Failure is not null)
            return ProbeState.Refused;
        if (_exchange.State != ExchangeState.Open)
            return ProbeState.Waiting;
        if (_request.Run() == PumpState.SinkBroken)
            return ProbeState.Closed;
        return _input.Receive(_exchange.Connection!, out _) switch
        {
            ReceiveResult.Nothing => ProbeState.Waiting,
            ReceiveResult.Bytes => ProbeState.Responded,
            _ => ProbeState.Closed,
        };
    }
}
