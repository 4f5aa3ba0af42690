using HaActors.Actors;
using HaActors.Actors.Common;
using HaActors.Actors.Intent;
using HaActors.Actors.Messages;
using HaActors.Config;
using HaActors.Host.Lifecycle;
using HaActors.Net.Status;
using HaActors.Sim.Time;
using HaActors.Tests.Fakes;

namespace HaActors.Sim.Model;

/// <summary>One run of <c>haactors node</c>. It follows <see cref="NodeRunner"/>, which cannot run here because it opens sockets.</summary>
internal sealed class NodeProcess
{
    private static readonly TimeSpan LeaveReserve = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan ReloadRetryInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan EngineStopTime = TimeSpan.FromMilliseconds(110);

    private readonly Backoff _backoff;
    private int _revision = 1;

    public NodeProcess(Machine machine)
    {
        machine.Record("process starts");
        Machine = machine;
        Scope = new EventScope(machine.Site.Simulation);
        Settings = machine.Site.ReadConfiguration(machine);
        Active = new ActiveSettings(Settings.Services);
        var time = new VirtualClock(Scope, TimeSpan.FromHours(1 + machine.Index), () => machine.ClockSkew);
        var wire = new SegmentMonitor(time);
        _backoff = new Backoff(time);
        Kernel = new RelayKernel(machine, Scope);
        Engine = new VirtualEngine(machine, Scope, time, wire, Kernel);
        Services = new NodeServices(
            Engine, DataPlane, Kernel, new FakeProbes(), new VirtualChecks(machine, Scope), new FakeHostNames(), new(), time)
        {
            Wire = wire,
            Intent = new IntentHolder { Store = machine, Current = machine.StoredIntent },
        };
        Actors = new ActorHost(this, joinDelay: TimeSpan.Zero);
    }

    public Machine Machine { get; }

    public EventScope Scope { get; }

    public HostSettings Settings { get; private set; }

    public ActiveSettings Active { get; }

    public VirtualEngine Engine { get; }

    public RelayKernel Kernel { get; }

    public FakeDataPlane DataPlane { get; } = new();

    public NodeServices Services { get; }

    /// <summary>The latest actor system, which may have terminated.</summary>
    public ActorHost Actors { get; private set; }

    public bool IsStopping { get; private set; }

    /// <summary>Null if a new client is served; otherwise the reason for its failure.</summary>
    public string? FindRefusal()
    {
        if (!DataPlane.Frontends.TryGetValue("www", out var frontend))
            return $"{Machine.Name} is not listening";

        return DataPlane.Pools.GetValueOrDefault(frontend.Backend) is { Servers.IsEmpty: false } ? null : $"{Machine.Name} has no server";
    }

    /// <summary>Handles SIGHUP. Repeats the request until a guardian has accepted it.</summary>
    public void Reload()
    {
        Settings = Machine.Site.ReadConfiguration(Machine);
        var next = Settings.Services with { Revision = ++_revision };
        Scope.After(TimeSpan.Zero, Request);

        void Request()
        {
            if (IsStopping || next.Revision != _revision || ReferenceEquals(Active.Current, next))
                return;

            Actors.Ask<object>(new GuardianMessages.Reconfigure(next), _ => { });
            Scope.After(ReloadRetryInterval, Request);
        }
    }

    /// <summary>Handles SIGTERM.</summary>
    public void Stop()
    {
        IsStopping = true;
        Actors.Ask<object>(new GuardianMessages.StopGracefully(Settings.ShutdownTimeout), _ =>
        {
            // The drain has ended all sessions.
            Machine.Site.Clients.Connections.RemoveAll(connection => connection.Process == this);
            Actors.Member.Leave();
        });
        Scope.After(Settings.ShutdownTimeout + LeaveReserve, StopEngine);
    }

    /// <summary>Ends the process, as SIGKILL does.</summary>
    public void Exit()
    {
        Machine.Record("process ends");
        if (!Actors.Scope.HasEnded)
            Actors.CloseConnections(isSudden: true);
        Scope.End();
        Machine.OnExit();
    }

    public void OnActorsTerminated(bool wasRemoved)
    {
        if (IsStopping)
            StopEngine();
        else
            Actors = new ActorHost(this, wasRemoved ? _backoff.NextDelay() : TimeSpan.Zero);
    }

    private void StopEngine()
    {
        Engine.Dispose();
        Scope.After(EngineStopTime, Exit);
    }
}
