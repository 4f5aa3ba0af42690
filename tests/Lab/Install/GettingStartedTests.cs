using System.Net;
using System.Net.Sockets;
using HaActors.Lab.Https;
using HaActors.Lab.Network;
using HaActors.Tests.Shared;
using static HaActors.Lab.Tests.Install.TutorialPage;

namespace HaActors.Lab.Tests.Install;

/// <summary>Runs the commands of the README and of the tutorial as written. The only addition to the sites is the test CA.</summary>
[StartsFirst]
public sealed class GettingStartedTests(ITestOutputHelper output)
{
    private const string First = "10.0.0.11", Vip = "10.0.0.100", Config = "/etc/haactors/node.conf";

    private static readonly string Readme = File.ReadAllText(Path.Combine(PackageBuild.Root, "README.md"));

    [Fact]
    [Trait("Tier", "Release")]
    public void One_machine_grows_to_three_and_is_replaced_without_a_failed_request()
    {
        using var hosts = LabFixture.Hosts(
            ("lb1", $"{First}/24"), ("lb2", "10.0.0.12/24"), ("lb3", "10.0.0.13/24"), ("lb4", "10.0.0.14/24"),
            ("s1", "10.0.0.21/24"), ("s2", "10.0.0.22/24"), ("client", "10.0.0.50/24"));
        Programs.Serve("s1", "s1", "10.0.0.21:8080");
        Programs.Serve("s2", "s2", "10.0.0.22:8080");
        var ca = new Pebble("client", "10.0.0.50", First, TimeSpan.FromDays(90));
        var shop = new HttpsClient("client", "shop.example.com", ca.RootFile) { ReconnectsOnRequest = true };
        GuideMachine lb1 = new("lb1"), lb2 = new("lb2"), lb3 = new("lb3"), lb4 = new("lb4");

        CopyFolder(lb1);
        lb1.Write("/etc/ca.pem", File.ReadAllText(ca.CaFile));
        lb1.Type($"{Blocks(Readme, "hocon")[0]}ha.site-defaults.acme {{ directory = \"{ca.DirectoryUrl}\", ca-file = /etc/ca.pem }}");
        Run(lb1, Blocks(Readme, "sh")[0]);
        lb1.WaitFor("pbm status", "2 of 2 sites served");
        var orders = ca.Orders;

        WithoutFailures(shop, First, () => AddSecondNode(lb1, lb2));
        WithoutFailures(shop, Vip, () =>
        {
            Join(lb3, Run(lb2, "haactors invite"));
            Edit(lb1, "one");
            Edit(lb2, "two");
            Edit(lb3, "three");
            Run(lb1, Step("Drain a node").Replace("lb2", "lb1"));
        });

        Run(lb1, "pbm vip move main lb1");
        lb1.WaitFor("ip address show eth0", Vip);
        LabNetwork.SetCable("lb1", plugged: false);
        lb1.Crash();
        Poll.Until(() => shop.FetchSerialNumber(Vip) is not null, GuideMachine.WaitTimeout, "another node has the VIP");
        WithoutFailures(shop, Vip, () =>
        {
            lb3.WaitFor("pbm status", "lb1 missing");
            Join(lb4, Run(lb3, "haactors node forget lb1; haactors invite"));
        });

        lb4.WaitFor("pbm status --check", "OK: 5 of 5 sites served");
        Assert.Matches("(?s)# one.*# two.*# three", Run(lb4, "pbm config export"));
        Assert.Equal(shop.FetchSerialNumber(Vip), shop.FetchSerialNumber("10.0.0.14"));
        Assert.Equal(orders, ca.Orders);

        // The file of lb2 has no seeds, so it finds the others among its stored members.
        lb2.Crash();
        Run(lb2, "systemctl enable --now haactors");
        lb2.WaitFor("pbm node show -o json | grep -o '\"status\":\"[a-z]*' | cut -c11- | paste -s | sed 's/.*/<&>/'", "<up\tup\tup>");
    }

    [Fact]
    [Trait("Tier", "Gate")]
    public void Invite_that_cannot_open_the_cluster_port_changes_nothing_and_the_next_one_adds_a_node()
    {
        using var hosts = LabFixture.Hosts(("lb1", $"{First}/24"), ("lb2", "10.0.0.12/24"));
        TcpListener? other = null;
        NamespaceThread.Start("lb1", () => other = new TcpListener(IPAddress.Parse(First), 4053)).Join();
        using var occupant = other!;
        occupant.Start();
        var lb1 = new GuideMachine("lb1");
        CopyFolder(lb1);
        lb1.Type("ha.sites.\"*\" { https = off, root = /srv/docs }");
        Run(lb1, Blocks(Readme, "sh")[0]);
        var before = lb1.Read(Config);

        Assert.Contains("another process listens there", Fail(lb1, Step("Add a second node")));

        Assert.Equal(before, lb1.Read(Config));
        Assert.Equal("node.conf\ndocs\n", Run(lb1, $"ls /etc/haactors; curl -s --noproxy '*' {First}"));
        lb1.WaitFor("pbm node show", " up ");
        lb1.Type("ha.sites.\"typo.test\".too = x");
        Assert.Matches("(?s)unknown key.*Your text is in", Fail(lb1, "haactors edit"));
        Assert.Equal(before, lb1.Read(Config));
        Edit(lb1, "alone");
        Assert.Contains("# alone", lb1.Read(Config));

        occupant.Stop();
        var lb2 = new GuideMachine("lb2");
        AddSecondNode(lb1, lb2);
        Edit(lb2, "two");
        Assert.Matches("(?s)# alone.*# two", Run(lb1, "pbm config export"));
        Assert.Contains("has only local keys", Fail(lb1, "pbm config rollback -to 0"));

        lb1.Write("/etc/haactors/banned", "192.0.2.1\n");
        lb1.Type("ha.clients.banned = [\"/etc/haactors/banned\"]");
        Run(lb1, "haactors edit");

        Assert.Matches("(?s)lb1 has left the cluster.*its copies of /etc/haactors/banned", Run(lb1, "haactors leave"));
        Assert.Contains("was removed from its cluster", Fail(lb1, "STATE_DIRECTORY=/var/lib/haactors timeout 60 haactors node"));
        lb2.WaitFor("pbm status --check", "OK: ");
        lb2.Type("192.0.2.2");
        Run(lb2, "haactors edit /etc/haactors/banned");
        Assert.EndsWith("192.0.2.1\n192.0.2.2\n", Run(lb2, "cd /etc/haactors; haactors config fetch banned; cat banned"));
        Assert.Contains("pbm (", Run(lb2, "haactors config history"));
        Assert.Contains("not currently a cluster member", Fail(lb2, "pbm node undrain lb1"));
        Assert.Contains("No other node is up", Fail(lb2, "haactors leave"));
    }

    [Fact]
    [Trait("Tier", "Release")]
    public void Tutorial_works_in_its_order_on_two_machines()
    {
        using var hosts = LabFixture.Hosts(("lb1", $"{First}/24"), ("lb2", "10.0.0.12/24"), ("client", "10.0.0.50/24"));
        GuideMachine lb1 = new("lb1"), lb2 = new("lb2"), client = new("client");
        const string Fetch = $"curl -s -m 2 --noproxy '*' http://{Vip}/";

        Run(lb1, Step("Install"));
        lb1.Type(Settings("Serve a site"));
        Assert.EndsWith("hello\n", Run(lb1, Step("Serve a site").Replace("curl", "curl -s --noproxy '*'")));
        AddSecondNode(lb1, lb2);
        lb2.WaitFor("haactors status --check", "OK: ");
        client.WaitFor(Fetch, "hello");

        LabNetwork.SetCable("lb1", plugged: false);
        client.WaitFor(Fetch, "docs");
        lb2.WaitFor(Step("Break a node"), "lb1 unreachable");
        Run(lb2, Step("Break a node"));
        lb2.WaitFor(Step("Break a node"), "lb1 missing");
        LabNetwork.SetCable("lb1", plugged: true);
        lb2.WaitFor("haactors status --check", "OK: ");
        client.WaitFor(Fetch, "docs");

        var incidents = Run(lb2, Step("Read the incident"));
        Assert.Contains("lb2 took over main", incidents);
        Assert.DoesNotContain("outage", incidents);
        Run(lb2, Step("Drain a node"));
        client.WaitFor(Fetch, "hello");
        Edit(lb2, "two");
    }

    private static void CopyFolder(GuideMachine machine) => machine.Write("/srv/docs/index.html", "docs\n");

    private void AddSecondNode(GuideMachine lb1, GuideMachine lb2)
    {
        var invitation = Run(lb1, Step("Add a second node"));
        Assert.Contains("root on each other", invitation);
        var join = Step("Add a second node", block: 1).Replace("TOKEN", invitation.Trim().Split(' ')[^1], StringComparison.Ordinal);
        lb2.Write(Config, "# earlier\n");

        Assert.Contains("there is no folder /srv/docs", Fail(lb2, join));
        CopyFolder(lb2);
        lb2.Run("nft 'add table ip f; add chain ip f in { type filter hook input priority 0; }; add rule ip f in tcp dport 4053 reject'");
        Assert.Contains("cannot reach TCP port 4053 of 10.0.0.12", Fail(lb2, join));
        lb2.Run("nft delete table ip f");
        Assert.Contains("revision 0.", Run(lb1, "pbm config export"));

        Assert.Contains("lb2 has joined", Run(lb2, join));
        Assert.Equal("# earlier\n", lb2.Run($"cat {Config}.before-join-*"));
    }

    private void Join(GuideMachine machine, string invitation)
    {
        CopyFolder(machine);
        Assert.Contains("has joined", Run(machine, invitation.Trim().Split('\n')[^1]));
    }

    private void Edit(GuideMachine machine, string name)
    {
        machine.Type($"ha.sites.\"{name}.example.com\" {{ https = off, root = /srv/docs }} # {name}");
        Assert.Contains($"+ ha.sites.{name}.example.com.root", Run(machine, Step("Change the configuration")));
    }

    private void WithoutFailures(HttpsClient client, string address, Action steps)
    {
        var (requests, failures) = client.Load([address], steps);
        output.WriteLine($"{failures.Count} of {requests} requests to {address} failed");
        Assert.Empty(failures);
    }

    private string Run(GuideMachine machine, string commands)
    {
        var printed = machine.Run(commands);
        output.WriteLine($"$ {commands.Trim()}\n{printed}");
        return printed;
    }

    private string Fail(GuideMachine machine, string commands)
    {
        var (status, printed) = machine.Try(commands);
        output.WriteLine($"$ {commands.Trim()}\n{printed}");
        Assert.NotEqual(0, status);
        return printed;
    }
}
