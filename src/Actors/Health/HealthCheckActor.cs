using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using HaActors.Actors.Messages;
using HaActors.Net.Health;
using HaActors.Net.Health.Schedule;
using HaActors.Net.Model;

namespace HaActors.Actors.Health;

/// <summary>
/// Owns the <see cref="ServerCheck"/> of each checked server of one backend. Created by the health supervisor, one per backend: an actor for each of
/// thousands of servers would hold a node's start up. Stopping it ends the checks.
/// </summary>
public sealed class HealthCheckActor : ReceiveActor
{
    private readonly Dictionary<string, ServerCheck> _checks = [];
    private readonly ServerCheck _first;

    public HealthCheckActor(BackendSettings backend, ImmutableArray<Checked> servers, HealthServices services, bool takesSample)
    {
        var log = Context.GetLogger();
        foreach (var (server, start) in servers)
            _checks[server.Name] = new ServerCheck(backend, server, start, services, Context, log);
        _first = _checks[servers[0].Server.Name];
        _first.IsSample = takesSample;

        Receive<ServerCheck.Told>(Reported);
        Receive<CheckAll>(_ => BeginAll());
        Receive<DutyChanged>(changed => _checks.GetValueOrDefault(changed.Server)?.SetDuty(changed.Duty));
        Receive<HealthMessages.TrafficErrors>(errors => _checks.GetValueOrDefault(errors.Server)?.Suspect(errors));
    }

    /// <param name="servers">At least one.</param>
    /// <param name="takesSample">Only the first server is probed, until a probe fails or <see cref="CheckAll"/> comes.</param>
    public static Props Props(BackendSettings backend, ImmutableArray<Checked> servers, HealthServices services, bool takesSample = false) =>
        Akka.Actor.Props.Create(() => new HealthCheckActor(backend, servers, services, takesSample));

    protected override void PreStart()
    {
        if (_first.IsSample)
            _first.Begin();
        else
            BeginAll();
    }

    // CheckAll comes only once.
    protected override void PostRestart(Exception reason) => BeginAll();

    protected override void PostStop()
    {
        foreach (var check in _checks.Values)
            check.Dispose();
    }

    private void Reported(ServerCheck.Told told)
    {
        // Whether this node can serve the backend at all, the plan has to know.
        if (_first.IsSample && told.Report.State != HealthState.Up)
            BeginAll();
        _checks[told.Server].Reported(told);
    }

    private void BeginAll()
    {
        _first.IsSample = false;
        foreach (var check in _checks.Values.Where(check => !check.HasBegun))
            check.Begin();
    }

    /// <summary>A server that has a check, and when its probes begin.</summary>
    public sealed record Checked(ServerSettings Server, CheckStart Start);

    internal sealed record DutyChanged(string Server, CheckDuty Duty) : INodeMessage;

    /// <summary>Checks that wait behind a sample begin.</summary>
    internal sealed class CheckAll : INodeMessage
    {
        public static readonly CheckAll Instance = new();
    }
}
