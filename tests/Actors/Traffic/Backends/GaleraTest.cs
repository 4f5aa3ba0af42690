using Akka.Actor;
using HaActors.Actors.Common;
using HaActors.Actors.Health;
using HaActors.Actors.Intent;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Traffic;
using HaActors.Actors.Traffic.Backends;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Traffic.Backends;

/// <summary>Nodes whose backend has a single writer among the Galera servers s1, s2 and s3.</summary>
public abstract class GaleraTest : VirtualTimeTest
{
    protected const string Synced = "synced synced synced";

    protected static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly List<Node> _nodes = [];

    protected bool KeepsBlockedWriter { get; set; }

    protected List<string> Warnings { get; } = [];

    protected List<string> ReplacedForLock { get; } = [];

    protected int ServerCount { get; set; } = 3;

    protected TimeSpan MaxLoss { get; set; } = RoleSettings.DefaultMaxLoss;

    protected TimeSpan Interval { get; set; } = Second;

    protected BackendSettings Backend => Samples.Backend with
    {
        Check = new CheckSettings(
            new MysqlProbeSettings("")
            {
                Role = new(DatabaseRole.Primary, default)
                {
                    IsSingleWriter = true,
                    KeepsBlockedWriter = KeepsBlockedWriter,
                    MaxLoss = MaxLoss,
                },
            },
            Interval, Interval, Interval, Interval, Rise: 2, Fall: 3),
        Servers = [.. Enumerable.Range(1, ServerCount).Select(each => new ServerSettings($"s{each}", $"10.0.0.{each}", 3306, 100, false))],
    };

    protected Node StartNode(string name, string first = Synced)
    {
        var node = StartUnchecked(name, new());
        Probe(node, first);
        return node;
    }

    protected Node StartUnchecked(string name, HealthStateStore states)
    {
        var node = Launch(name, states);
        Advance(BackendRoles.MaxPeerWait + Tick);
        return node;
    }

    /// <summary>Starts a node that still awaits its peers.</summary>
    protected Node Launch(string name, HealthStateStore states)
    {
        var node = new Node(name, Services.Traffic with { DataPlane = new FakeDataPlane(), HealthStates = states });
        _nodes.Add(node);
        StartActor(node);
        return node;
    }

    /// <summary>Gives a node one result for each server. A server that is "dead" or "cut-off" is not in the primary component.</summary>
    protected void Probe(Node node, params string[] steps)
    {
        foreach (var found in steps.Select(step => step.Split(' ')))
        {
            var members = Enumerable.Range(0, 3).Where(index => IsMember(found[index])).ToList();
            foreach (var (index, server) in Backend.Servers.Index())
            {
                var view = new GaleraState(CanCommit: true)
                {
                    View = 10 - members.Count,
                    Members = string.Join(',', members.Select(member => Backend.Servers[member].Address)),
                    Index = members.IndexOf(index),
                };
                if (found[index] == "bootstrapped")
                    view = view with { View = 1, Members = server.Address, Index = 0 };
                Report(node, index, StateOf(found[index]), ResultOf(found[index], view));
            }

            Advance(Tick);
        }

        static bool IsMember(string found) => found is not ("dead" or "stopped" or "alone" or "bootstrapped") && !found.Contains("cut-off");
    }

    protected void Report(Node node, int index, HealthState state, ProbeResult last)
    {
        var result = new HealthMessages.ServerChecked("app", Backend.Servers[index].Name, state, last, default);
        node.Services.HealthStates.Set(Backend.Servers[index], result);
        Send(node, result);
    }

    protected void SetState(Node node, string server, string state)
    {
        var stamp = Clock.GetUtcNow().ToUnixTimeMilliseconds();
        var entries = server.Split(' ').Select(name => new TrafficOverride("app", name, state, TrafficOverride.AsConfigured, stamp, "h1"));
        Send(node, OverrideTable.Empty.With(entries.Select(entry => entry with { StateStamp = stamp })));
    }

    /// <summary>Lets nodes exchange their reports, which cross on the way, until they have settled. They see no other nodes.</summary>
    protected void Connect(params Node[] nodes)
    {
        for (var round = 0; round < 3; round++)
            ExchangeReports(nodes);
    }

    protected void ExchangeReports(Node[] nodes)
    {
        var snapshot = Snapshots.Of(3);
        snapshot = snapshot with { Health = nodes.Aggregate(snapshot.Health, (health, node) => health.With(ReportOf(node))) };
        foreach (var node in nodes)
        {
            var report = snapshot.Reports[node.Name] with { StalePrimaries = [.. node.Services.HealthStates.StalePrimaries] };
            snapshot = snapshot with { Reports = snapshot.Reports.SetItem(node.Name, report) };
        }

        Array.ForEach(nodes, node => Send(node, snapshot));
    }

    protected void Upgrade(Node node)
    {
        Sys.Stop(node.Actor);
        var states = new HealthStateStore();
        states.Import(node.Services.HealthStates.Export());
        node.Services = node.Services with { HealthStates = states };
        StartActor(node);
        Advance(BackendRoles.MaxPeerWait + Tick);
    }

    private static HealthState StateOf(string found) => found switch
    {
        "synced" or "idle" or "ahead" or "alone" or "bootstrapped" or "writes-wait" or "sessions-wait" => HealthState.Up,
        "rising" => HealthState.GoingUp,
        "falling" => HealthState.GoingDown,
        _ => HealthState.Down,
    };

    private static ProbeResult ResultOf(string found, GaleraState view)
    {
        var refused = new ProbeResult(ProbeCode.L7STS, found, default);
        return found switch
        {
            "synced" or "rising" or "bootstrapped" => refused with { Code = ProbeCode.L7OK, Galera = view },
            "alone" => refused with { Code = ProbeCode.L7OK, Primary = new PrimaryClaim(0, default), Pair = new PairState("1") },
            "stopped" => refused with { Code = ProbeCode.L4CON, IsPortClosed = true },
            "desynced" => refused with { IsLastResort = true, Galera = view with { IsDonor = true } },
            "idle" => ResultOf("synced", view with { IdleAt = 7 }),
            "ahead" => ResultOf("synced", view with { IdleAt = 8 }),
            "writes-wait" => ResultOf("synced", view with { Wait = LockWait.Writes }),
            "sessions-wait" => ResultOf("synced", view with { Wait = LockWait.Sessions }),
            "stalled" => ResultOf("desynced", view with { StalledAt = 7 }),
            "blocked" => ResultOf("stalled", view with { IsBlocked = true }),
            "rsync" => ResultOf("idle-rsync", view with { StalledAt = 7 }),
            "idle-rsync" => refused with { IsLastResort = true, Galera = view with { IsDonor = true, MayBlockWrites = true } },
            "catching-up" => refused with { Galera = view },
            "cut-off" => refused with { Galera = new GaleraState(CanCommit: false) },
            "full" or "full-and-cut-off" => refused with { Refusal = new LoginRefusal(RefusalKind.Full, "", HidesRole: true) },
            "silent" or "falling" or "dead" => refused with { Code = ProbeCode.L4TOUT },
            _ => throw new ArgumentException(found),
        };
    }

    private static ClusterMessages.HealthReport ReportOf(Node node) => new(node.Name, 1, 1, "app",
    [
        .. from server in node.Report!.Servers
           let state = DisplayText.Format(server.State)
           select new ClusterMessages.ServerHealth(server.Server, state, "", "", 1, server.Since.ToUnixTimeMilliseconds())
           {
               Address = server.Address,
               Marks = server.Marks,
               WriterTerm = server.Last.WriterTerm,
           },
    ]);

    private void StartActor(Node node) =>
        node.Actor = Start(BackendActor.Props(Backend, Samples.Settings(node.Name, []).Node, node.Services));

    private void Send(Node node, object message)
    {
        node.Actor.Tell(message);
        while (HasMessages)
        {
            switch (ExpectMsg<object>())
            {
                case EventMessages.WarningRaised warning:
                    Warnings.Add(warning.Text);
                    break;
                case EventMessages.LockedWriterReplaced replaced:
                    ReplacedForLock.Add(replaced.Server);
                    break;
                case HealthMessages.BackendChanged report:
                    _nodes.Find(each => each.Actor.Path == LastSender.Path)?.Report = report;
                    break;
            }
        }
    }

    protected sealed class Node(string name, TrafficServices services)
    {
        public string Name => name;

        public TrafficServices Services { get; set; } = services;

        public IActorRef Actor { get; set; } = ActorRefs.Nobody;

        public HealthMessages.BackendChanged? Report { get; set; }

        public FakeDataPlane Plane => (FakeDataPlane)Services.DataPlane;

        public string Writer => string.Join(' ', Plane.Pools["app"].Servers.Select(server => server.Name));

        public bool HasClosed(string server) => Plane.KillRequests.Any(kill => kill.Which.Server == server);
    }
}
