using HaActors.Net.Traffic.Stats;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Core;
using HaActors.Proxy.Messages;
using HaActors.Proxy.Relay;

namespace HaActors.Proxy.Frontends;

/// <summary>
/// Forwards raw bytes in both directions between a client and its server, until both have closed or one fails. Used in mode tcp, and in
/// mode http after status 101, on the loop's thread.
/// </summary>
/// <param name="up">The pump from the client to the server.</param>
internal sealed class Tunnel(Session session, Exchange exchange, Pump up, Pump down)
{
    // After a server failure, how often to check whether the client has received all data, so that its connection can be reset.
    private const long DrainPollMilliseconds = 100;

    // How long the proxy delays forwarding a WebSocket client's end of stream to the server. Chromium waits this long for the reply to its
    // Close frame.
    private const long CloseDelayMilliseconds = 2000;

    private SessionOutcome? _firstClosed;     // set when one direction has closed
    private SessionOutcome? _serverFailure;    // set while the client is still receiving earlier data
    private long _nextPoll;
    private long _serverShutdownAt;             // when the client's close is passed to the server; 0 if it is not delayed

    public SessionPhase Phase => _firstClosed == SessionOutcome.ServerClosed ? SessionPhase.Last : SessionPhase.Data;

    /// <summary>True if the tunnel holds data that it cannot deliver yet.</summary>
    public bool IsStalled => up.IsBlocked || down.IsBlocked || session.Client.HoldsTlsBuffers;

    /// <summary>The loop time at which to call <see cref="OnTimeout"/>.</summary>
    public long Deadline =>
        _serverFailure is not null ? _nextPoll
        : _serverShutdownAt > 0 ? _serverShutdownAt
        : exchange.TunnelTimeout() == 0 ? Math.Min(ClientDeadline, ServerDeadline)
        : Math.Max(session.Client.LastActive, exchange.Connection!.LastActive) + exchange.TunnelTimeout();

    // The client's timeout runs while data is waiting to be sent to the client, or while the client could send and the proxy is not waiting
    // for the server to accept earlier data. The server's timeout works the same way.
    private long ClientDeadline =>
        down.IsBlocked || (!up.IsDone && !up.IsBlocked) ? session.Client.LastActive + session.Frontend.ClientTimeout : long.MaxValue;

    private long ServerDeadline =>
        up.IsBlocked || (!down.IsDone && !down.IsBlocked) ? exchange.Connection!.LastActive + exchange.ServerTimeout() : long.MaxValue;

    /// <summary>Starts forwarding.</summary>
    /// <param name="hasPendingResponse">True if the downstream pump already holds the server's data.</param>
    public void Begin(bool hasPendingResponse = false)
    {
        (_firstClosed, _serverFailure, _serverShutdownAt) = (null, null, 0);
        up.Begin(BodyKind.UntilClose, 0, session.Client, exchange.Connection);
        if (!hasPendingResponse)
            down.Begin(BodyKind.UntilClose, 0, exchange.Connection!, session.Client);
        up.IsLast = down.IsLast = true;
    }

    /// <summary>Moves as much data as possible.</summary>
    /// <returns>The outcome if the tunnel has ended, otherwise null.</returns>
    public SessionOutcome? Process()
    {
        var client = session.Client;
        if (_serverFailure is not null)
            return client.IsBroken ? _serverFailure : null;
        var server = exchange.Connection!;
        if (client.IsBroken && up.IsDone)
            return SessionOutcome.ClientReset;
        if (server.IsBroken && down.IsDone)
            return OnServerFailed(SessionOutcome.ServerReset);

        var (upward, downward) = (up.Run(), down.Run());
        // A socket that failed on write may still have data or its error to read.
        if (upward == PumpState.SinkBroken && !down.IsDone)
            downward = DrainBrokenSide(server, down);
        else if (downward == PumpState.SinkBroken && !up.IsDone)
            upward = DrainBrokenSide(client, up);
        CountBytes();

        // End only when both directions are done or a read has failed. After a failed write, that side may still have data to send.
        if ((up.IsDone && down.IsDone) || upward == PumpState.SourceBroken || downward == PumpState.SourceBroken)
        {
            return upward == PumpState.SourceBroken || downward == PumpState.SinkBroken ? SessionOutcome.ClientReset
                : downward == PumpState.SourceBroken || upward == PumpState.SinkBroken ? OnServerFailed(SessionOutcome.ServerReset)
                : _firstClosed ?? SessionOutcome.ClientClosed;
        }

        if (upward == PumpState.Finished)
            PropagateClose(SessionOutcome.ClientClosed, server);
        if (downward == PumpState.Finished)
            PropagateClose(SessionOutcome.ServerClosed, client);
        if (upward == PumpState.Yielded || downward == PumpState.Yielded)
            session.ScheduleResume();
        return null;
    }

    /// <summary>Handles the deadline.</summary>
    /// <returns>See <see cref="Process"/>.</returns>
    public SessionOutcome? OnTimeout()
    {
        var client = session.Client;
        var now = client.Loop.Now;
        if (_serverFailure is not null)
        {
            if (client.PollSendProgress())
                client.LastActive = now;
            _nextPoll = now + DrainPollMilliseconds;
            return client.Undelivered > 0 && now < client.LastActive + session.Frontend.ClientTimeout ? null : _serverFailure;
        }

        if (_serverShutdownAt > 0)
        {
            _serverShutdownAt = 0;
            exchange.Connection!.ShutdownSend();
            return null;
        }

        // The kernel may buffer megabytes for a side that appears idle, and a slow peer takes minutes to read them. If either send queue
        // has made progress, restart the timeouts of both sides.
        var server = exchange.Connection!;
        if (client.PollSendProgress() | server.PollSendProgress())
            client.LastActive = server.LastActive = now;
        if (now < Deadline)
            return null;
        return ClientDeadline <= ServerDeadline ? SessionOutcome.ClientTimeout : OnServerFailed(SessionOutcome.ServerTimeout);
    }

    /// <summary>Releases the resources of both pumps.</summary>
    public void Release()
    {
        up.Release();
        down.Release();
    }

    private static PumpState DrainBrokenSide(Connection broken, Pump pump)
    {
        broken.Readable = broken.HungUp = true;
        return pump.Run();
    }

    /// <summary>Propagates the first half-close to the other side.</summary>
    private void PropagateClose(SessionOutcome first, Connection sink)
    {
        if (_firstClosed is not null)
            return;
        _firstClosed = first;
        // A browser ends its HTTP/2 stream together with its WebSocket Close frame, to which the HTTP/1 server must reply. Many servers
        // treat a FIN as a disconnect and send nothing more, so delay the FIN.
        if (first == SessionOutcome.ClientClosed && !session.Client.Protocol.IsPersistent && sink.Protocol.IsPersistent)
            _serverShutdownAt = session.Client.Loop.Now + CloseDelayMilliseconds;
        else
            sink.ShutdownSend();
    }

    /// <summary>
    /// Handles a server failure or timeout. The RST to the client would discard undelivered data, so it is delayed until that data has been
    /// received.
    /// </summary>
    private SessionOutcome? OnServerFailed(SessionOutcome outcome)
    {
        var client = session.Client;
        _ = client.PollSendProgress();
        if (client.Undelivered == 0)
            return outcome;
        exchange.Disconnect(abort: true);
        _serverFailure = outcome;
        client.LastActive = client.Loop.Now;
        _nextPoll = client.LastActive + DrainPollMilliseconds;
        client.Loop.Wheel.Set(session, _nextPoll);
        return null;
    }

    private void CountBytes()
    {
        var hasResponded = session.BytesOut > 0;
        exchange.CountBytes(up.TakeByteCount(), down.TakeByteCount());
        if (!hasResponded && session.BytesOut > 0)
            exchange.Server!.RecordSuccess();
    }
}
