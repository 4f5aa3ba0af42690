using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Event;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Actors.Traffic;

/// <summary>
/// Monitors the connections of one backend without handling them: counts sessions from the traffic supervisor's readings, waits for a
/// drain, and kills the sessions that are still open at the drain timeout. Created by the traffic supervisor, one per backend.
/// </summary>
internal sealed class ConnectionHandlerActor : ReceiveActor, IWithTimers
{
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly IDataPlane _dataPlane;
    private readonly Dictionary<string, long> _errorsReported = [];
    private readonly FaultLogThrottle _handshakes;
    private readonly FaultLogThrottle _ports;
    private readonly FaultLogThrottle _responses;
    private BackendSettings _backend;
    private TrafficMessages.CountersRead? _last;
    private TrafficMessages.BackendTraffic? _lastSent;
    private IActorRef? _drainRequester;

    /// <param name="latest">
    /// Holds the current backend settings. After a restart the actor reads them from here, because its constructor arguments would be
    /// outdated.
    /// </param>
    public ConnectionHandlerActor(StrongBox<BackendSettings> latest, IDataPlane dataPlane, TimeProvider time)
    {
        (_backend, _dataPlane, _handshakes, _ports) = (latest.Value!, dataPlane, new FaultLogThrottle(time), new FaultLogThrottle(time));
        _responses = new FaultLogThrottle(time);

        Receive<TrafficMessages.CountersRead>(OnCountersRead);
        Receive<TrafficMessages.DrainSessions>(Drain);
        Receive<ServerMessages.UpdateServers>(update => UpdateServers(latest.Value = update.Backend));
        Receive<TrafficMessages.Flush>(flush => Context.Parent.Tell(flush));
        Receive<DrainTimedOut>(_ => EndDrain(KillSessions()));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(BackendSettings backend, IDataPlane dataPlane, TimeProvider time) =>
        // Avoid the lambda overload of Props.Create: Akka would compile its arguments for each of possibly thousands of backends.
        Akka.Actor.Props.Create<ConnectionHandlerActor>(new StrongBox<BackendSettings>(backend), dataPlane, time);

    private long OpenSessions => _last?.Servers.Sum(server => server.Sessions) ?? 0;

    private void UpdateServers(BackendSettings next)
    {
        (_backend, _lastSent) = (next, null);
        var counted = _last?.Servers.Select(server => server.Server).ToHashSet() ?? [];
        foreach (var server in _errorsReported.Keys.Where(server => !counted.Contains(server)))
            _errorsReported.Remove(server);
        foreach (var throttle in new[] { _handshakes, _ports, _responses })
            throttle.Retain(counted);
    }

    private void OnCountersRead(TrafficMessages.CountersRead read)
    {
        // The counters of an idle backend are the same object on every poll. Resend the same message object too, so that receivers can skip
        // the backend without comparing its servers.
        if (_lastSent is not null && read.Servers == _last?.Servers)
            Context.Parent.Tell(_lastSent);
        else
            ReportChanges(read);

        // Also without a change, because a throttle may have held a warning back.
        foreach (var server in read.Servers)
            LogFaults(server, read.Timestamp);
        _last = read;
        if (_drainRequester is not null && OpenSessions == 0 && !read.IsExtra)
            EndDrain(0);
    }

    private void ReportChanges(TrafficMessages.CountersRead read)
    {
        var now = read.Servers.ToDictionary(server => server.Server);
        _lastSent = new TrafficMessages.BackendTraffic(
            _backend.Name, [.. _backend.Servers.Select(server => TrafficOf(server.Name, now.GetValueOrDefault(server.Name)))]);
        Context.Parent.Tell(_lastSent);
        ReportErrors(now);
    }

    private void LogFaults(ServerCounters server, long timestamp)
    {
        if (server.HandshakeFault is { } fault && _handshakes.TryReport(server.Server, server.HandshakeErrors, fault, timestamp))
            _log.Warning("{0}: TLS handshake failed: {1}; {2} so far", _backend.Describe(server.Server), fault, server.HandshakeErrors);

        if (server.ResponseFault is { } reason && _responses.TryReport(server.Server, server.InvalidResponses, reason, timestamp))
            _log.Warning("{0}: invalid HTTP response: {1}; {2} so far", _backend.Describe(server.Server), reason, server.InvalidResponses);

        if (!_ports.TryReport(server.Server, server.NoPorts, "", timestamp))
            return;

        var shortage = $"this node has no free ports for connections to the server ({server.NoPorts} failed). Widen "
            + "net.ipv4.ip_local_port_range, set net.ipv4.tcp_tw_reuse = 1 or add servers";
        _log.Warning("{0}: {1}", _backend.Describe(server.Server), shortage);
        Context.Parent.Tell(new EventMessages.WarningRaised(_backend.Describe(server.Server), shortage));
    }

    private static TrafficMessages.ServerTraffic TrafficOf(string server, ServerCounters? read) =>
        new(server, read?.Sessions ?? 0, read?.Total ?? 0);

    /// <summary>
    /// Reports servers that have reached the error limit (HAProxy error-limit). Each further report needs that many new errors.
    /// </summary>
    private void ReportErrors(Dictionary<string, ServerCounters> servers)
    {
        foreach (var server in _backend.Servers)
        {
            if (_backend.CheckOf(server) is not { Observe: not ObserveLayer.None } check || !servers.TryGetValue(server.Name, out var read))
                continue;

            var errors = check.Observe == ObserveLayer.Layer7 ? read.BadAnswersInARow : read.ErrorsInARow;
            var reported = Math.Min(_errorsReported.GetValueOrDefault(server.Name), errors);
            if (errors - reported >= check.ErrorLimit)
            {
                reported = errors;
                Context.Parent.Tell(new HealthMessages.TrafficErrors(_backend.Name, server.Name, errors));
            }

            _errorsReported[server.Name] = reported;
        }
    }

    // The reply to the drain request is sent no earlier than the next counter reading, because sessions may have started since the last
    // reading.
    private void Drain(TrafficMessages.DrainSessions drain)
    {
        _drainRequester = Sender;
        Timers.StartSingleTimer(nameof(DrainTimedOut), DrainTimedOut.Instance, drain.Limit);
    }

    private long KillSessions()
    {
        var open = OpenSessions;
        if (open > 0)
        {
            _log.Warning("Backend {0}: closing {1} sessions that exceeded the drain timeout", _backend.Title, open);
            _ = _dataPlane.KillSessionsAsync(new SessionFilter(Backend: _backend.Name));
        }

        return open;
    }

    private void EndDrain(long killed)
    {
        Timers.Cancel(nameof(DrainTimedOut));
        _drainRequester?.Tell(new TrafficMessages.SessionsDrained(killed));
        _drainRequester = null;
    }

    private sealed class DrainTimedOut : INodeMessage
    {
        public static readonly DrainTimedOut Instance = new();
    }
}
