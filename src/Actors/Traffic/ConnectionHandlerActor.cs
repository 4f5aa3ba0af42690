using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using HaActors.Actors.Messages;
using HaActors.Net.Model;
using HaActors.Net.Proxy;

namespace HaActors.Actors.Traffic;

/// <summary>
/// Watches over the connections of one backend without touching them: counts sessions from the readings that the
/// traffic supervisor feeds it, drains, and ends what outlasts the drain. Created by the traffic supervisor, one per backend.
/// </summary>
public sealed class ConnectionHandlerActor : ReceiveActor, IWithTimers
{
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly BackendSettings _backend;
    private readonly IDataPlane _dataPlane;
    private readonly Dictionary<string, long> _errorsTold = [];
    private readonly RepeatedFaults _handshakes;
    private readonly RepeatedFaults _ports;
    private readonly RepeatedFaults _responses;
    private TrafficMessages.CountersRead? _last;
    private TrafficMessages.BackendTraffic? _said;
    private IActorRef? _drainAsker;

    public ConnectionHandlerActor(BackendSettings backend, IDataPlane dataPlane, TimeProvider time)
    {
        (_backend, _dataPlane, _handshakes, _ports) = (backend, dataPlane, new RepeatedFaults(time), new RepeatedFaults(time));
        _responses = new RepeatedFaults(time);

        Receive<TrafficMessages.CountersRead>(Count);
        Receive<TrafficMessages.DrainSessions>(Drain);
        Receive<DrainTimedOut>(_ => EndDrain(Kill()));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(BackendSettings backend, IDataPlane dataPlane, TimeProvider time) =>
        Akka.Actor.Props.Create(() => new ConnectionHandlerActor(backend, dataPlane, time));

    private long OpenSessions => _last?.Servers.Sum(server => server.Sessions) ?? 0;

    private void Count(TrafficMessages.CountersRead read)
    {
        // Of a backend that nobody uses the reading is the same object each time; so is the word, and nobody looks at its servers again.
        if (_said is not null && read.Servers == _last?.Servers)
            Context.Parent.Tell(_said);
        else
            TellNews(read);

        _last = read;
        if (_drainAsker is not null && OpenSessions == 0)
            EndDrain(0);
    }

    private void TellNews(TrafficMessages.CountersRead read)
    {
        var now = read.Servers.ToDictionary(server => server.Server);
        _said = new TrafficMessages.BackendTraffic(_backend.Name, [.. _backend.Servers.Select(server => TrafficOf(server.Name, now.GetValueOrDefault(server.Name)))]);
        Context.Parent.Tell(_said);
        TellErrors(now);
        foreach (var server in read.Servers)
            TellFaults(server, read.Timestamp);
    }

    private void TellFaults(ServerCounters server, long timestamp)
    {
        if (server.HandshakeFault is { } fault && _handshakes.IsNews(server.Server, server.HandshakeErrors, fault, timestamp))
            _log.Warning("{0}/{1}: no TLS with it: {2}; {3} connections have failed so", _backend.Name, server.Server, fault, server.HandshakeErrors);

        if (server.ResponseFault is { } reason && _responses.IsNews(server.Server, server.InvalidResponses, reason, timestamp))
            _log.Warning("{0}/{1}: invalid HTTP response: {2}; {3} so far", _backend.Name, server.Server, reason, server.InvalidResponses);

        if (!_ports.IsNews(server.Server, server.NoPorts, "", timestamp))
            return;

        var shortage = $"this node has no free ports for connections to it, of net.ipv4.ip_local_port_range; {server.NoPorts} could not be made; net.ipv4.tcp_tw_reuse = 1 or more servers help";
        _log.Warning("{0}/{1}: {2}", _backend.Name, server.Server, shortage);
        Context.Parent.Tell(new EventMessages.Warned($"{_backend.Name}/{server.Server}", shortage));
    }

    private static TrafficMessages.ServerTraffic TrafficOf(string server, ServerCounters? read) => new(server, read?.Sessions ?? 0, read?.Total ?? 0);

    /// <summary>Tells of servers that have met the limit anew; each time, so many more errors are needed (HAProxy error-limit).</summary>
    private void TellErrors(Dictionary<string, ServerCounters> servers)
    {
        foreach (var server in _backend.Servers)
        {
            if (_backend.CheckOf(server) is not { Observe: not ObserveLayer.None } check || !servers.TryGetValue(server.Name, out var read))
                continue;

            var errors = check.Observe == ObserveLayer.Layer7 ? read.BadAnswersInARow : read.ErrorsInARow;
            var told = Math.Min(_errorsTold.GetValueOrDefault(server.Name), errors);
            if (errors - told >= check.ErrorLimit)
            {
                told = errors;
                Context.Parent.Tell(new HealthMessages.TrafficErrors(_backend.Name, server.Name, errors));
            }

            _errorsTold[server.Name] = told;
        }
    }

    // The answer waits for the next reading: sessions may have begun since the last.
    private void Drain(TrafficMessages.DrainSessions drain)
    {
        _drainAsker = Sender;
        Timers.StartSingleTimer(nameof(DrainTimedOut), DrainTimedOut.Instance, drain.Limit);
    }

    private long Kill()
    {
        var open = OpenSessions;
        if (open > 0)
        {
            _log.Warning("Backend {0}: {1} sessions outlasted the drain and are ended", _backend.Name, open);
            _dataPlane.KillSessions(new SessionFilter(Backend: _backend.Name));
        }

        return open;
    }

    private void EndDrain(long killed)
    {
        Timers.Cancel(nameof(DrainTimedOut));
        _drainAsker?.Tell(new TrafficMessages.SessionsDrained(killed));
        _drainAsker = null;
    }

    private sealed class DrainTimedOut : INodeMessage
    {
        public static readonly DrainTimedOut Instance = new();
    }
}
