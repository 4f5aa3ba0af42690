using HaActors.Lab.Measure;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Install;

/// <summary>Replaces libssl with apt under systemd, where Debian's needrestart runs the package's hook.</summary>
[StartsFirst]
[Trait("Tier", "Release")]
public sealed class LibraryUpdateTests(ITestOutputHelper output)
{
    private const string First = "10.0.0.11", Vip = "10.0.0.100", Config = "/etc/haactors/node.conf";
    private const string Hook = "/etc/needrestart/restart.d/haactors.service";
    private const string ReplaceLibssl = "apt-get install -qq --reinstall '?installed?name(^libssl3)'";

    // Ubuntu restarts services without asking.
    private const string Update = $"NEEDRESTART_MODE=a {ReplaceLibssl}";
    private const string UpdateWithoutHook = $"NEEDRESTART_MODE=l {ReplaceLibssl}";
    private const string MainPid = "systemctl show --property=MainPID --value haactors";

    // A worker loads libssl only for TLS.
    private const string Site = """
        ha.sites."docs.internal" { certificate = internal, to = "10.0.0.21:8080" }
        ha.sites."*" { https = off, to = "10.0.0.21:8080" }
        ha.frontends.line { bind = "*:81", backend = line, timeout-client = 1h, timeout-server = 1h }
        ha.backends.line { timeout-server = 1h, servers.s1.address = "10.0.0.21:8080" }

        """;

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(2);

    [Theory]
    [InlineData(12)]
    [InlineData(13)]
    public void Single_node_fails_no_request_and_is_upgraded_only_when_it_must(int debian)
    {
        using var hosts = CreateHosts();
        using var node = Install(debian, "lb1");
        Start(node);
        var pid = node.Run(MainPid);
        var held = new LongConnection("client", First, 81);

        WithoutFailures(First, () =>
        {
            Assert.Contains("the same version in place", Run(node, Update));
            Assert.Contains("uses a replaced library, so its connections have 570 s", node.Run("journalctl -u haactors"));
            Assert.Contains("use no replaced library", Run(node, "NEEDRESTART_MODE=a needrestart"));

            Run(node, $"cp {Config} good.conf; echo 'ha.typo = 1' >>{Config}");
            Assert.Contains("keeps running with the old libraries", Run(node, Update));
            Poll.Until(() => node.Try("haactors status").Output.Contains("a library that was replaced"), WaitTimeout, "the problem");
            Assert.Contains("the same version in place", Run(node, $"cp good.conf {Config}; haactors upgrade --all"));
            Assert.DoesNotContain("a library that was replaced", node.Try("haactors status").Output);
        });

        Assert.Equal("s1", held.CompleteRequest());
        Assert.Equal(pid, node.Run(MainPid));
        Poll.Until(() => !node.Run("needrestart -b -l -r l").Contains("haactors"), WaitTimeout, "needrestart lists no node");
        Assert.Equal("inactive\n", node.Try($"systemctl stop haactors; {Hook}; systemctl is-active haactors").Output);
    }

    [Fact]
    public void Pair_that_updates_at_the_same_time_fails_no_request()
    {
        using var hosts = CreateHosts();
        using var lb1 = Install(12, "lb1");
        using var lb2 = Install(13, "lb2");
        Start(lb1);
        Run(lb2, Run(lb1, $"haactors invite --vip {Vip}/24").Split('\n')[0]);
        Poll.Until(() => ConnectProbe.Fetch("client", Vip, 80) is not null, WaitTimeout, "the VIP is served");
        DebianMachine[] nodes = [lb1, lb2];
        var pids = nodes.Select(node => node.Run(MainPid)).ToList();
        var held = new LongConnection("client", Vip, 81);

        WithoutFailures(Vip, () =>
        {
            Parallel.ForEach(nodes, node => Run(node, UpdateWithoutHook));
            Parallel.ForEach(nodes, node => Assert.Contains("the same version in place", Run(node, "needrestart -r a")));

            Run(lb2, UpdateWithoutHook);
            Assert.Matches("(?s)lb2: upgraded.*lb1: already upgraded", Run(lb1, "haactors upgrade --all"));
        });

        Assert.Equal("s1", held.CompleteRequest());
        Assert.Equal(pids, nodes.Select(node => node.Run(MainPid)));
    }

    [Fact]
    public void Node_that_cannot_be_upgraded_is_restarted()
    {
        using var hosts = CreateHosts();
        using var node = Install(13, "lb1");
        Start(node, "ha.admin.pbm.socket = \"\"");
        var pid = node.Run(MainPid);

        Assert.Contains("so it is restarted", Run(node, Update));

        Assert.NotEqual(pid, node.Run(MainPid));
        Poll.Until(() => ConnectProbe.Fetch("client", First, 80) is not null, WaitTimeout, "the node serves");
    }

    private static IDisposable CreateHosts()
    {
        var hosts = LabFixture.Hosts(("lb1", $"{First}/24"), ("lb2", "10.0.0.12/24"), ("s1", "10.0.0.21/24"), ("client", "10.0.0.9/24"));
        Programs.Serve("s1", "s1", "10.0.0.21:8080");
        return hosts;
    }

    private static DebianMachine Install(int debian, string host)
    {
        var (deb, _) = PackageBuild.FindPackages();
        var machine = DebianMachine.Boot(PackageBuild.FindTree(debian), host);
        machine.Copy(deb, "/root");
        machine.Run("apt install ./haactors_*.deb");
        machine.Run("apt install --no-install-recommends needrestart");
        // In a chroot, the paths of a unit with its own mount namespace begin with the lab's folder in /run, which needrestart ignores.
        machine.Write("/etc/needrestart/conf.d/chroot.conf", "$nrconf{blacklist_mappings} = [qr(^/memfd:), qr(^/dev/)];\n");
        return machine;
    }

    private static void Start(DebianMachine machine, string settings = "")
    {
        machine.Run("haactors certificate create-root --permit internal");
        machine.Write(Config, $"{Site}{settings}\n");
        machine.Run("systemctl enable --now haactors");
        Poll.Until(() => ConnectProbe.Fetch("client", First, 80) is not null, WaitTimeout, "the node serves");
    }

    private void WithoutFailures(string address, Action steps)
    {
        var probe = ConnectProbe.Start("client", address, 80, LabFixture.ResponseTimeout, pause: TimeSpan.FromMilliseconds(20));
        try
        {
            steps();
        }
        finally
        {
            probe.RequestStop();
        }

        var (_, requests) = probe.Stop();
        output.WriteLine($"{requests}");
        Assert.Equal(0, requests.Lost);
    }

    private string Run(DebianMachine machine, string commands)
    {
        var printed = machine.Run(commands);
        output.WriteLine($"$ {commands}\n{printed}");
        return printed;
    }
}
