using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Event;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Health;
using HaActors.Net.Health.Schedule;
using HaActors.Net.Model;

namespace HaActors.Actors.Health;

/// <summary>
/// Owns the <see cref="ServerCheck"/> of each checked server of one backend. Created by the health supervisor, one per backend, because an
/// actor for each of thousands of servers would slow startup. Stopping it stops the checks.
/// </summary>
internal sealed class HealthCheckActor : ReceiveActor
{
    private readonly Dictionary<string, ServerCheck> _checks = [];
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly HealthServices _services;
    private readonly ServerCheck? _first;

    /// <param name="latest">
    /// Holds the current server list. After a restart the actor reads it from here, because its constructor arguments would be outdated.
    /// </param>
    public HealthCheckActor(StrongBox<SetServers> latest, HealthServices services, bool takesSample)
    {
        _services = services;
        CreateChecks(latest.Value!);
        _first = _checks.Values.FirstOrDefault();
        _first?.IsSample = takesSample;

        Receive<ServerCheck.ProbeReport>(OnReport);
        Receive<SetServers>(next => OnSetServers(latest.Value = next));
        Receive<HealthMessages.IsolationChanged>(changed => ForEachCheck(check => check.SetIsolated(changed.IsIsolated)));
        Receive<HealthMessages.NetworkRestored>(_ => ForEachCheck(check => check.OnNetworkRestored()));
        Receive<CheckAll>(_ => StartAll());
        Receive<AssignmentChanged>(changed => _checks.GetValueOrDefault(changed.Server)?.SetAssignment(changed.Assignment));
        Receive<HealthMessages.TrafficErrors>(errors => _checks.GetValueOrDefault(errors.Server)?.OnTrafficErrors(errors));
        Receive<HealthMessages.ServerReturned>(returned => _checks.GetValueOrDefault(returned.Server)?.OnReturned());
    }

    /// <param name="servers">At least one.</param>
    /// <param name="takesSample">True to probe only the first server until a probe fails or <see cref="CheckAll"/> arrives.</param>
    public static Props Props(
        BackendSettings backend, ImmutableArray<CheckedServer> servers, HealthServices services, bool takesSample = false) =>
        // Avoid the lambda overload of Props.Create: Akka would compile its arguments for each of possibly thousands of backends.
        Akka.Actor.Props.Create<HealthCheckActor>(new StrongBox<SetServers>(new(backend, servers)), services, takesSample);

    protected override void PreStart()
    {
        if (_first is { IsSample: true })
            _first.Start();
        else
            StartAll();
    }

    // Starts all checks after a restart, because the supervisor does not send CheckAll again.
    protected override void PostRestart(Exception reason) => StartAll();

    protected override void PostStop()
    {
        foreach (var check in _checks.Values)
            check.Dispose();
    }

    /// <summary>
    /// Unchanged checks keep running, so frequent reloads and list changes do not reset their rise and fall counts.
    /// </summary>
    private void OnSetServers(SetServers next)
    {
        var (servers, comparer) = (next.Servers.ToDictionary(each => each.Server.Name, each => each.Server), new SettingsComparer());
        foreach (var (name, check) in _checks)
        {
            if (servers.TryGetValue(name, out var server) && check.Matches(next.Backend, server, comparer))
                continue;
            check.Dispose();
            _checks.Remove(name);
        }

        CreateChecks(next);
        StartAll();
    }

    private void CreateChecks(SetServers list)
    {
        foreach (var (server, start, isOwnFrontend) in list.Servers.Where(each => !_checks.ContainsKey(each.Server.Name)))
        {
            _checks[server.Name] = new ServerCheck(list.Backend, server, start, _services, Context, _log)
            {
                StartRetries = isOwnFrontend ? OwnFrontends.MaxRetries : 0,
            };
        }
    }

    private void OnReport(ServerCheck.ProbeReport message)
    {
        // If the sampled server is not up, check all servers now: the planner must know whether this node can serve the backend at all.
        if (_first is { IsSample: true } && message.Report.State != HealthState.Up)
            StartAll();
        _checks.GetValueOrDefault(message.Server)?.OnReport(message);
    }

    private void ForEachCheck(Action<ServerCheck> action)
    {
        foreach (var check in _checks.Values)
            action(check);
    }

    private void StartAll()
    {
        _first?.IsSample = false;
        foreach (var check in _checks.Values.Where(check => !check.HasStarted))
            check.Start();
    }

    /// <summary>A checked server and the start time of its probes.</summary>
    public sealed record CheckedServer(ServerSettings Server, CheckStart Start, bool IsOwnFrontend = false);

    /// <summary>All checked servers of the backend.</summary>
    public sealed record SetServers(BackendSettings Backend, ImmutableArray<CheckedServer> Servers) : INodeMessage;

    internal sealed record AssignmentChanged(string Server, ProbeAssignment Assignment) : INodeMessage;

    /// <summary>Starts the remaining checks of a backend in which only one sample server has been checked since startup.</summary>
    internal sealed class CheckAll : INodeMessage
    {
        public static readonly CheckAll Instance = new();
    }
}
