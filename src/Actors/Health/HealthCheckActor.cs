using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using HaActors.Actors.Messages;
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

    public HealthCheckActor(BackendSettings backend, ImmutableArray<Checked> servers, NodeServices services)
    {
        var log = Context.GetLogger();
        foreach (var (server, start) in servers)
            _checks[server.Name] = new ServerCheck(backend, server, start, services, Context, log);

        Receive<ServerCheck.Told>(told => _checks[told.Server].Reported(told));
        Receive<DutyChanged>(changed => _checks.GetValueOrDefault(changed.Server)?.SetDuty(changed.Duty));
        Receive<HealthMessages.TrafficErrors>(errors => _checks.GetValueOrDefault(errors.Server)?.Suspect(errors));
    }

    public static Props Props(BackendSettings backend, ImmutableArray<Checked> servers, NodeServices services) =>
        Akka.Actor.Props.Create(() => new HealthCheckActor(backend, servers, services));

    protected override void PreStart()
    {
        foreach (var check in _checks.Values)
            check.Begin();
    }

    protected override void PostStop()
    {
        foreach (var check in _checks.Values)
            check.Dispose();
    }

    /// <summary>A server that has a check, and when its probes begin.</summary>
    public sealed record Checked(ServerSettings Server, CheckStart Start);

    internal sealed record DutyChanged(string Server, CheckDuty Duty) : INodeMessage;
}
