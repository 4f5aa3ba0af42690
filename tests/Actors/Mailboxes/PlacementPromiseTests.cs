using HaActors.Net.Model;
using HaActors.Tests.Shared;
using Xunit.Sdk;
using static HaActors.Actors.Tests.Mailboxes.MailWorld;

namespace HaActors.Actors.Tests.Mailboxes;

/// <summary>The promises of <c>balance = user</c> on generated situations. <see cref="MailWorld"/> checks the main one.</summary>
[Trait("Tier", "Full")]
public sealed class PlacementPromiseTests
{
    private static readonly MailboxRules Shared = MailboxRules.Shared(Hosts);
    private static readonly MailboxRules Local = Shared with { Storage = MailStorage.Local, DefaultServer = "s1" };

    public static TheoryData<int> Seeds => [.. TestSeeds.List("HA_MAIL_SEEDS", 6)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void No_user_is_on_two_servers_and_all_can_log_in_afterwards(int seed)
    {
        var world = new MailWorld(seed, Shared);

        Disturb(world);

        Assert.NotEmpty(world.Closed);
        Assert.All(Users, user => Assert.NotEqual("", Assert.Single(world.Locate(user))));
    }

    [Fact]
    public void The_generated_situations_find_a_product_whose_logins_do_not_wait()
    {
        var failure = Assert.Throws<FailException>(() => Disturb(new MailWorld(seed: 0, Shared) { SkipsWaits = true }));

        Assert.Contains(" is on ", failure.Message);
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Restarts_upgrades_and_reloads_that_move_nobody_close_no_session(int seed)
    {
        var world = new MailWorld(seed, Shared);
        world.Run(10);

        for (var i = 0; i < 12; i++)
        {
            world.Pick<Action<MailWorld>>([RestartServer, RestartNode, UpgradeNode, RestartAllNodes, StopAllServers, MapAStranger])(world);
            world.Run(world.Between(12, 20));
        }

        Assert.Empty(world.Closed);
        Assert.Equal(Users.Length, world.Routed.Count);
        Assert.InRange(world.LongestWait, 0, 15);
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void With_local_storage_a_user_reaches_only_the_server_with_their_mail(int seed)
    {
        var map = Users.ToDictionary(user => user, _ => "s1");
        var world = new MailWorld(seed, Local);

        for (var i = 0; i < 5; i++)
        {
            map[world.Pick(Users)] = world.Pick(Hosts);
            map[world.Pick(Users)] = world.Pick(Hosts);
            // The operator has moved the mail, so the first node's map is right, even while the others lack it.
            var next = WithMap(Local, map);
            world.Pick(world.Nodes).Reload(next);
            world.Run(15);
            world.Routed.Clear();
            world.Pick<Action<MailWorld>>([FailServer, DrainServer, RestartNode, UpgradeNode, RestartAllNodes])(world);
            world.Nodes.ForEach(node => node.Reload(next));
            world.Run(15);

            Assert.All(world.Routed, login => Assert.Equal(map[login.User], login.Host));
            Assert.All(Users, user => Assert.Equal([map[user]], world.Locate(user)));
        }
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Failed_server_leaves_after_30_s_stays_out_while_it_flaps_and_returns_after_60_s(int seed)
    {
        var world = new MailWorld(seed, Shared);
        world.Run(10);
        var homes = Users.ToDictionary(user => user, user => world.Locate(user)[0]);
        var user = Users.First(each => homes[each] == "s2");

        world.SetUp("s2", false);
        world.Run(29);
        Assert.Equal(["s2"], world.Locate(user));
        world.Run(20);
        var refuge = Assert.Single(world.Locate(user));
        Assert.DoesNotContain(refuge, new[] { "s2", "" });

        Flap(world, "s2");
        RestartAllNodes(world);
        world.SetUp("s2", true);
        world.Run(59);
        Assert.Equal([refuge], world.Locate(user));
        Assert.Empty(world.Closed);
        world.Run(20);
        Assert.Equal(["s2"], world.Locate(user));
        Assert.All(world.Routed.Where(login => homes[login.User] != "s2"), login => Assert.Equal(homes[login.User], login.Host));
        Assert.InRange(world.LongestWait, 0, 15);
    }

    [Fact]
    public void Server_that_only_one_node_cannot_reach_keeps_its_users()
    {
        var world = new MailWorld(seed: 1, Shared);

        world.Find("lb1").Checks["s2"].Set(false, due: 0);
        world.Run(120);

        Assert.Equal(Users.Length, world.Routed.Count);
        Assert.Contains(world.Routed, login => login.Host == "s2");
    }

    [Theory]
    [InlineData("lb1")]
    [InlineData("lb3")]
    public void Node_that_returns_from_a_partition_gives_up_its_own_moves(string isolated)
    {
        var world = new MailWorld(seed: 1, Shared);
        world.Run(10);
        var user = Users.First(each => world.Locate(each)[0] == "s2");
        world.Isolate(isolated);
        world.Find(isolated).Checks["s2"].Set(false, due: 0);
        world.Run(50);
        Assert.Equal(2, world.Locate(user).Length);

        world.Closed.Clear();
        world.Isolate(null);
        world.Run(15);

        Assert.Equal(["s2"], world.Locate(user));
        Assert.NotEmpty(world.Closed);
        Assert.DoesNotContain(world.Closed, session => session.Host == "s2");
    }

    [Fact]
    public void Largest_map_reaches_the_nodes_that_lack_it()
    {
        var world = new MailWorld(seed: 1, Local);
        var map = Enumerable.Range(1, 200_000).ToDictionary(number => $"user{number}", _ => "s3");
        world.Run(10);

        world.Find("lb2").Reload(WithMap(Local, map));
        world.Run(25);

        Assert.All(Users, user => Assert.Equal(["s3"], world.Locate(user)));
    }

    // The second disturbance of a round begins while the nodes still work on the first.
    private static void Disturb(MailWorld world)
    {
        Action<MailWorld>[] any =
        [
            FailServer, RestartServer, DrainServer, RollOut, RestartNode, UpgradeNode, RestartAllNodes, each => Flap(each, "s1"),
            each => UpgradeNode(each, meanwhile: DrainServer), each => UpgradeNode(each, meanwhile: RollOut),
        ];
        world.Run(10);
        for (var i = 0; i < 10; i++)
        {
            var drained = world.Pick(Hosts);
            world.SetDrained(drained, world.Chance(0.5));
            world.Run(world.Between(0, 2));
            world.Pick(any)(world);
            world.SetDrained(drained, false);
            world.Run(world.Between(0, 5));
        }

        world.Run(30);
    }

    private static void FailServer(MailWorld world) => StopServers(world, world.Between(35, 60), world.Pick(Hosts));

    private static void RestartServer(MailWorld world) => StopServers(world, 10, world.Pick(Hosts));

    private static void StopAllServers(MailWorld world) => StopServers(world, 60, Hosts);

    private static void StopServers(MailWorld world, double seconds, params string[] hosts)
    {
        Array.ForEach(hosts, host => world.SetUp(host, false));
        world.Run(seconds);
        Array.ForEach(hosts, host => world.SetUp(host, true));
    }

    private static void Flap(MailWorld world, string host)
    {
        for (var i = 0; i < 3; i++)
        {
            world.SetUp(host, true);
            world.Run(world.Between(6, 40));
            world.SetUp(host, false);
            world.Run(world.Between(6, 40));
        }
    }

    private static void DrainServer(MailWorld world)
    {
        var host = world.Pick(Hosts);
        world.SetDrained(host, true);
        world.Run(world.Between(0.5, 15));
        world.SetDrained(host, false);
    }

    private static void MapAStranger(MailWorld world)
    {
        var next = WithMap(Shared, new() { ["stranger"] = world.Pick(Hosts) });
        foreach (var node in world.Nodes)
        {
            node.Reload(next);
            world.Run(world.Between(0, 4));
        }
    }

    /// <summary>Changes the map and the servers node by node, and sometimes rolls that back on the way.</summary>
    private static void RollOut(MailWorld world)
    {
        var before = world.Nodes[0].Rules;
        var hosts = Hosts.Where(host => host == "s2" || world.Chance(0.7)).ToArray();
        var map = Users.Where(_ => world.Chance(0.3)).ToDictionary(user => user, _ => world.Pick(hosts));
        var next = WithMap(MailboxRules.Shared(hosts), map);
        foreach (var node in world.Nodes.OrderBy(_ => world.Between(0, 1)).ToList())
        {
            node.Reload(next);
            world.Run(world.Between(0, 10));
            if (!world.Chance(0.2))
                continue;
            world.Nodes.ForEach(each => each.Reload(before));
            return;
        }
    }

    private static void RestartNode(MailWorld world) => Restart(world, world.Between(4, 70), world.Pick(world.Nodes));

    private static void RestartAllNodes(MailWorld world) => Restart(world, 5, [.. world.Nodes]);

    private static void Restart(MailWorld world, double seconds, params MailNode[] nodes)
    {
        Array.ForEach(nodes, node => node.Stop(keepsWorkers: false, noticedAfter: world.Between(0, 4)));
        world.Run(seconds);
        Array.ForEach(nodes, node => node.Start());
    }

    private static void UpgradeNode(MailWorld world) => UpgradeNode(world, meanwhile: _ => { });

    // The old worker keeps serving, with the placement that it has.
    private static void UpgradeNode(MailWorld world, Action<MailWorld> meanwhile)
    {
        var node = world.Pick(world.Nodes);
        node.IsUpgrading = true;
        world.Run(4);
        node.Stop(keepsWorkers: true, noticedAfter: 0.5);
        world.Run(world.Between(1, 15));
        meanwhile(world);
        node.Start();
    }
}
