using HaActors.Lab.Network;
using static HaActors.Lab.Tests.Counterparts.CounterpartSite;

namespace HaActors.Lab.Tests.Counterparts;

/// <summary>Three Galera servers behind a pair, with the configuration of the manual. Clients have pooled sessions on both nodes.</summary>
[Collection(LabCollection.Name)]
[Trait("Tier", "Release")]
public sealed class GaleraTests : IDisposable
{
    private const string Client = "client";

    private readonly GaleraServer[] _servers = [new(1), new(2), new(3)];
    private readonly MysqlSession[] _pool = [new(Client, Address), new(Client, Address), new(Client, SecondAddress)];
    private readonly LabCluster _cluster = LabCluster.Numbered(Programs.Folder, 2);

    private int Logins => _pool.Sum(session => session.Logins);

    [Fact]
    public void Only_one_server_gets_writes_through_a_backup_a_partition_a_return_and_a_state_transfer()
    {
        Assert.SkipUnless(File.Exists(GaleraServer.Library), "needs Galera: ./ha test counterparts installs it");
        var hosts = _servers.Select(server => (server.Name, $"{server.Address}/24"));
        using var lab = LabFixture.Hosts(_cluster, [(Client, "10.77.0.50/24"), .. hosts]);
        var (first, second, third) = (_servers[0], _servers[1], _servers[2]);
        StartServersAndNodes();
        AwaitStates("up standby standby");
        AssertAllWritesReach(first);

        first.Run("SET GLOBAL wsrep_desync = ON");
        foreach (var node in _cluster.Nodes)
            Await("^3 ", () => Column(node, "lb", "failedChecks"));
        AssertAllWritesReach(first);
        first.Run("SET GLOBAL wsrep_desync = OFF");

        first.SetCutOff(true);
        AwaitStates("down up standby");
        // Each session finds itself closed once.
        Array.ForEach(_pool, session => session.Write());
        AssertAllWritesReach(second);

        var logins = Logins;
        first.SetCutOff(false);
        Await("^Synced$", first.ReadState);
        AwaitStates("standby up standby");
        AssertAllWritesReach(second);
        Assert.All(_cluster.Nodes, node => Assert.DoesNotContain("primar", node.Pbm("status", "show").Output));

        // The writer is the only server left, and must serve while it is the donor.
        first.Stop();
        third.Stop();
        AwaitStates("down up down");
        third.JoinEmpty();
        var writerStates = new HashSet<string>();
        Await("^Synced$", third.ReadState, meanwhile: () =>
        {
            writerStates.Add(second.ReadState());
            AssertAllWritesReach(second, rounds: 1);
        });
        Assert.Contains("Donor/Desynced", writerStates);
        AwaitStates("down up standby");
        AssertAllWritesReach(second);
        Assert.Equal(logins, Logins);
    }

    [Fact]
    public async Task Backup_moves_the_writer_only_if_its_writes_wait()
    {
        (string Statements, bool BlocksWrites)[] backups =
        [
            ("FLUSH TABLES WITH READ LOCK", true),
            ("BACKUP STAGE START; BACKUP STAGE BLOCK_COMMIT", true),
            ("SET GLOBAL wsrep_desync = ON; LOCK TABLES shop.stock READ", true),
            ("SET GLOBAL wsrep_desync = ON; START TRANSACTION WITH CONSISTENT SNAPSHOT", false),
        ];
        Assert.SkipUnless(File.Exists(GaleraServer.Library), "needs Galera: ./ha test counterparts installs it");
        var hosts = _servers.Select(server => (server.Name, $"{server.Address}/24"));
        using var lab = LabFixture.Hosts(_cluster, [(Client, "10.77.0.50/24"), .. hosts]);
        StartServersAndNodes();
        var (writer, spare) = (_servers[0], _servers[1]);
        foreach (var (statements, blocksWrites) in backups)
        {
            AwaitStates(writer == _servers[0] ? "up standby standby" : "standby up standby");
            AssertAllWritesReach(writer);
            using MysqlSession dump = new(Client, Address), otherDump = new(Client, _servers[2].Address);
            Assert.All(statements.Split("; "), sql => Assert.Equal("", dump.Run(sql) + otherDump.Run(sql)));
            Assert.Equal("0", dump.Run("SELECT SLEEP(12)"));

            if (blocksWrites)
            {
                await Task.WhenAll(_pool.Select(session => Task.Run(() => WriteUntilClosed(session, writer))));
                (writer, spare) = (spare, writer);
            }

            AssertAllWritesReach(writer);

            dump.Dispose();
            otherDump.Dispose();
            foreach (var server in _servers)
                Await("^Synced$", server.ReadState, meanwhile: () => server.Run("SET GLOBAL wsrep_desync = OFF"));
        }
    }

    public void Dispose()
    {
        foreach (var each in (IDisposable[])[.. _pool, .. _servers, _cluster])
            each.Dispose();
    }

    /// <summary>One node may close the dump first, so that a write on the other node still commits on the former writer.</summary>
    private static void WriteUntilClosed(MysqlSession session, GaleraServer writer) => Await("^ERROR", () =>
    {
        var result = session.Write();
        Assert.Matches($"^({writer.Name}$|ERROR [^#])", result);
        return result;
    });

    private void StartServersAndNodes()
    {
        _servers[0].Found();
        Await("^Synced$", _servers[0].ReadState);
        foreach (var server in _servers[1..])
        {
            server.JoinEmpty();
            Await("^Synced$", server.ReadState);
        }

        _cluster.Start($$"""
            ha.cluster.seeds = ["{{Address}}:4053", "{{SecondAddress}}:4053"]
            ha.services.db {
              protocol = mysql, to = ["10.77.0.21"], backup = ["10.77.0.22", "10.77.0.23"], role = primary
              check { user = monitor, password = secret, timeout = 20s }
            }
            """);
    }

    private void AwaitStates(string states)
    {
        foreach (var node in _cluster.Nodes)
            Await($"^{states}$", () => Column(node, "lb", "state"));
    }

    /// <summary>Writes one row over the pooled sessions and over a new session on each node.</summary>
    private void AssertAllWritesReach(GaleraServer writer, int rounds = 10)
    {
        using MysqlSession onFirst = new(Client, Address), onSecond = new(Client, SecondAddress);
        for (var round = 0; round < rounds; round++)
            Assert.All([.. _pool, onFirst, onSecond], session => Assert.Equal(writer.Name, session.Write()));
    }
}
