using System.Net;
using System.Net.Sockets;
using HaActors.Lab.Network;
using HaActors.Lab.Sites;
using HaActors.Lab.Tests.Worker;

namespace HaActors.Lab.Tests.Site;

/// <summary>A VIP with default settings, on which other programs listen: one on a database's port, and one on another.</summary>
[RunsInPairs]
public sealed class DatabaseVipTests : IDisposable
{
    private const int DatabasePort = 5432, OtherPort = 7000;

    private readonly List<IDisposable> _open = [];

    [Fact]
    [Trait("Tier", "Gate")]
    public void Session_of_a_database_outlasts_an_upgrade_and_ends_at_a_move()
    {
        var (site, owner, successor) = Start();
        var other = Connect(site, owner, OtherPort);
        var database = Connect(site, owner, DatabasePort);
        AwaitSlowTakeover(site, successor);
        var transitions = CountTakeovers(successor);
        AssertIsOpen(database);

        var socket = UpgradeSite.PathOf($"{owner.Name}.pbm");
        string[] upgrade = ["netns", "exec", LabNetwork.NamespaceOf(owner.Name), Programs.Find("haactors"), "upgrade", "--socket", socket];
        var (status, output, error) = Shell.TryWithin(TimeSpan.FromMinutes(4), "ip", upgrade);

        Assert.True(status == 0, output + error);
        AssertIsOpen(database);
        Assert.Equal(transitions, CountTakeovers(successor));

        site.Move(successor);

        var reset = Assert.Throws<SocketException>(() => database.Client.Receive(new byte[1]));
        Assert.Equal(SocketError.ConnectionReset, reset.SocketErrorCode);
        AssertIsOpen(other);
        AssertIsOpen(Connect(site, successor, DatabasePort));
    }

    [Fact]
    public void Session_of_a_database_does_not_reach_a_replaced_owner_whose_process_is_stalled()
    {
        var (site, owner, successor) = Start();
        var other = Connect(site, owner, OtherPort);
        var database = Connect(site, owner, DatabasePort);
        AwaitSlowTakeover(site, successor);

        Shell.Run("kill", "-STOP", $"{owner.ProcessId}");
        try
        {
            site.Await("only the successor has the VIP", () => site.Lab.VipsOn(successor).Count == 1 && site.Lab.VipsOn(owner).Count == 0);
            database.Client.Send([1]);

            var error = Assert.Throws<SocketException>(() => database.Client.Receive(new byte[1]));
            Assert.Equal((SocketError.ConnectionReset, 0), (error.SocketErrorCode, database.Server.Available));
            AssertIsOpen(other);
        }
        finally
        {
            Shell.Run("kill", "-CONT", $"{owner.ProcessId}");
        }
    }

    public void Dispose()
    {
        _open.Reverse();
        _open.ForEach(each => each.Dispose());
    }

    private static int CountTakeovers(LabNode node) => File.ReadLines(node.Log).Count(line => line.Contains("v1: backup to master"));

    private static void AwaitSlowTakeover(SiteUnderTest site, LabNode backup) => site.Await(
        "the backup knows of the session",
        () => backup.Pbm("vip", "explain", "-vip", "v1").Output.Contains("a false takeover would reset the sessions of a database"));

    private static void AssertIsOpen((Socket Client, Socket Server) session)
    {
        session.Client.Send([1]);
        Assert.Equal(1, session.Server.Receive(new byte[1]));
        session.Server.Send([2]);
        Assert.Equal(1, session.Client.Receive(new byte[1]));
    }

    private (SiteUnderTest Site, LabNode Owner, LabNode Successor) Start()
    {
        var site = new SiteUnderTest(nodes: 2, addresses: 1);
        _open.Add(site);
        var (owner, successor) = site.StartAndPickPair();
        return (site, owner, successor);
    }

    private (Socket Client, Socket Server) Connect(SiteUnderTest site, LabNode node, int port)
    {
        var listener = UpgradeStreams.Listen(node.Name, $"0.0.0.0:{port}");
        var client = UpgradeStreams.CreateSocket(LabSite.Client);
        _open.AddRange([listener, client]);
        client.Connect(IPAddress.Parse(site.Lab.Addresses[0]), port);
        var server = listener.Accept();
        _open.Add(server);
        server.ReceiveTimeout = client.ReceiveTimeout;
        return (client, server);
    }
}
