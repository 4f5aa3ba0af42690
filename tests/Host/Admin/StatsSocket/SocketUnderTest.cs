using System.Collections.Concurrent;
using System.Net.Sockets;
using System.Text;
using Akka.Actor;
using HaActors.Actors.Admin;
using HaActors.Actors.Admin.Haproxy;
using HaActors.Actors.Messages;
using HaActors.Config;
using HaActors.Host.Admin.StatsSocket;
using HaActors.Host.Commands;
using HaActors.Host.Tests.Commands;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Admin.StatsSocket;

/// <summary>A stats socket in front of a fake node that has fixed counters and records commands.</summary>
internal sealed class SocketUnderTest : IDisposable
{
    private const string Text = TestConfig.Node + """
        ha.frontends { www { bind = "*:80", mode = http, backend = app }, raw { bind = "*:81", backend = app } }
        ha.backends.app.check { type = tcp }
        ha.backends.app.servers { s1 { address = "10.77.0.12:8080" }, s2 { address = "web.example:8080", weight = 50 } }
        """;

    private readonly ActorSystem _system = ActorSystem.Create("socket-test");
    private readonly TempFiles _files = new();
    private readonly StatsSocketServer _socket;

    public SocketUnderTest(PbmLevel level = PbmLevel.Admin)
    {
        Path = System.IO.Path.Combine(_files.Folder, "ha.sock");
        _socket = StatsSocketServer.Start(Settings(Path) with { Level = level }, "h1", Tally);
        var guardian = _system.ActorOf(Props.Create(() => new Guardian(Commands, Events)));
        Console = new NodeConsole(guardian, TimeSpan.FromSeconds(20), TestReloader.Create());
        _socket.Attach(Console);
    }

    public NodeConsole Console { get; }

    public string Path { get; }

    public EventTally Tally { get; } = new();

    /// <summary>The commands that the node received, in order.</summary>
    public ConcurrentQueue<INodeQuery> Commands { get; } = new();

    /// <summary>The events that record the origin of each command.</summary>
    public BlockingCollection<EventMessages.CommandExecuted> Events { get; } = [];

    public static HaproxySocketSettings Settings(string path) =>
        new(new UnixDomainSocketEndPoint(path), UnixFileMode.UserRead | UnixFileMode.UserWrite, "", PbmLevel.Admin);

    public NetworkStream Connect()
    {
        var client = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        client.Connect(new UnixDomainSocketEndPoint(Path));
        return new NetworkStream(client, ownsSocket: true) { ReadTimeout = 20_000 };
    }

    /// <summary>Sends the lines and returns all output until the socket closes.</summary>
    public string Send(string lines)
    {
        using var stream = Connect();
        stream.Write(Encoding.UTF8.GetBytes(lines + "\n"));
        return new StreamReader(stream).ReadToEnd();
    }

    public void Dispose()
    {
        _socket.Dispose();
        _system.Terminate().Wait(TimeSpan.FromSeconds(20));
        _files.Dispose();
    }

    private sealed class Guardian : ReceiveActor
    {
        public Guardian(ConcurrentQueue<INodeQuery> commands, BlockingCollection<EventMessages.CommandExecuted> events)
        {
            var settings = TestConfig.ReadValid(Text).Services;
            var counters = new DataPlaneCounters(
                [
                    new FrontendCounters("www", 2, 9, 0, 100, 200) { IsOpen = true, Requests = 12 },
                    new FrontendCounters("raw", 0, 0, 0, 0, 0),
                ],
                [new BackendCounters("app", 0) { Servers = [new ServerCounters("app", "s1", 2, 8, 1, 90, 190)] }]);
            HealthMessages.BackendServer[] servers =
            [
                new("s1", "", 70, HealthState.Up, new ProbeResult(ProbeCode.L4OK, "", TimeSpan.Zero), default),
                new("s2", "", 50, HealthState.Down, new ProbeResult(ProbeCode.L4CON, "Connection refused", TimeSpan.Zero), default),
            ];
            var tables = new Dictionary<string, HealthMessages.BackendChanged> { ["app"] = new("app", false, [.. servers]) };
            Receive<AdminMessages.GetTrafficCsv>(_ => Sender.Tell(
                new AdminMessages.TrafficCsv(HaproxyLines.Build(settings, counters, tables, TimeProvider.System), counters)
                {
                    Servers = HaproxyServerDetails.BuildAll(settings, tables),
                }));
            Receive<AdminMessages.GetSessions>(query => Sender.Tell(new AdminMessages.SessionTable(query.Which.Id is null or 26
                ? [new AdminMessages.SessionRow(26, "192.0.2.1:1111", "www", "app", "s1", "data", 61.5, 10, 20)]
                : [])));
            Receive<AdminMessages.GetStickTables>(_ =>
                Sender.Tell(new AdminMessages.StickTables([new AdminMessages.StickTableRow("app", "ip", "src", 1000, 1, 1800)])));
            Receive<AdminMessages.GetStickEntries>(_ =>
                Sender.Tell(new AdminMessages.StickEntries([new AdminMessages.StickRow("app", "192.0.2.1", "s2", 12.5)], null)));
            Receive<EventMessages.CommandExecuted>(events.Add);
            // The counters never reflect these state changes.
            var frontends = new Dictionary<string, AdminState> { ["www"] = AdminState.Ready, ["raw"] = AdminState.Drain };
            Receive<AdminMessages.GetFrontendAdminState>(asked =>
                Sender.Tell(new AdminMessages.FrontendAdminState(frontends[asked.Frontend])));
            Receive<INodeQuery>(command =>
            {
                commands.Enqueue(command);
                if (command is AdminMessages.SetFrontend set)
                    frontends[set.Frontend] = set.State;
                Sender.Tell(new AdminMessages.ChangeResult(command is not AdminMessages.KillSessions { Which.Id: 1 }, "said"));
            });
        }
    }
}
