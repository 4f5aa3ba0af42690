using HaActors.Lab.Measure;
using HaActors.Lab.Network;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Install;

/// <summary>Runs every command of the installation pages, and creates a cluster of copied files, on two minimal Debian machines.</summary>
[StartsFirst]
[Trait("Tier", "Release")]
public sealed class InstallPageTests
{
    private const string Vip = "10.0.0.100";
    private const string Tool = "As a .NET tool";

    private static readonly string[] Pages =
    [
        "start/install.md", "start/requirements.md", "cluster/cluster-key.md", "operations/configuration-management.md",
    ];

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(1);

    [Fact]
    public void Documented_commands_install_upgrade_and_remove_a_two_node_cluster()
    {
        LabFixture.Require();
        Assert.SkipUnless(Directory.Exists(PackageBuild.Tree), "needs a Debian tree: ./ha test release makes it if a mirror is reachable");
        var (deb, tarball) = PackageBuild.FindPackages();
        var contents = Shell.Run("dpkg-deb", "--contents", deb);
        Assert.All(["docs/README.md", "monitoring/alerts.yml", "monitoring/dashboard.json"], file => Assert.Contains(file, contents));
        using var hosts = LabFixture.Hosts(
            ("h1", "10.0.0.11/24"), ("h2", "10.0.0.12/24"), ("s1", "10.0.0.21/24"), ("s2", "10.0.0.22/24"), ("client", "10.0.0.9/24"));
        Programs.Serve("s1", "s1", "10.0.0.21:8080");
        Programs.Serve("s2", "s2", "10.0.0.22:8080");
        using var h1 = DebianMachine.Boot(PackageBuild.Tree, "h1");
        using var h2 = DebianMachine.Boot(PackageBuild.Tree, "h2");
        var page = ReadPages();

        // An older version first, so that there is something to upgrade.
        Shell.Run("sh", DebianMachine.Script("older.sh"), deb, h1.Home);
        var install = page.TakeCommands("Install").Split('\n', 2);
        h1.Run(install[0]);
        using (var proxy = h1.Start(install[1].Trim()))
        {
            WaitUntilVipIsServed("haactors proxy");
            // Not SIGINT: a shell makes its background jobs and their children ignore it.
            h1.Run("kill -TERM $(pidof haactors)");
            Assert.True(proxy.WaitForExit(WaitTimeout));
        }

        Assert.DoesNotContain(Vip, LabNetwork.ReadAddresses("h1"));
        Assert.Contains(Vip, h1.Run(page.TakeCommands("First node")));
        WaitUntilVipIsServed("the first node");
        h1.Run(File.ReadAllText(DebianMachine.Script("unit.sh")));
        WaitUntilVipIsServed("the node in the strict sandbox");

        h2.Copy(deb, "/root");
        h2.Run(install[0]);
        h2.FakeScpFrom("10.0.0.11", h1);
        h2.Run(page.TakeCommands("Second node"));
        Poll.Until(() => h1.Run("pbm node show -o json").Split("\"status\":\"up\"").Length == 3, WaitTimeout, "both nodes are up");

        Upgrade(h1, deb, page.TakeCommands("Upgrade").Split('\n', 2));
        Remove(h1, page.TakeCommands("Remove").Split('\n', 2));
        InstallWithoutPackage(h1, h2, tarball, page);
        Assert.Equal([Tool], page.UnusedHeadings);
    }

    [Fact]
    public void Installed_dotnet_tool_serves_a_vip_outside_the_source_tree()
    {
        using var hosts = LabFixture.Hosts(("h1", "10.0.0.11/24"), ("s1", "10.0.0.21/24"), ("client", "10.0.0.9/24"));
        Programs.Serve("s1", "s1", "10.0.0.21:8080");
        var folder = Directory.CreateDirectory(Path.Combine(LabNetwork.StateFolder, "tool")).FullName;
        foreach (var package in PackageBuild.FindTools())
            File.Copy(package, Path.Combine(folder, Path.GetFileName(package)));
        PackageBuild.Run("env", "-C", folder, "sh", "-ec", ReadPages().TakeCommands(Tool));
        using var proxy = Shell.Start(
            Path.Combine(LabNetwork.StateFolder, "tool.log"),
            "ip", "netns", "exec", LabNetwork.NamespaceOf("h1"),
            Path.Combine(folder, "haactors"), "proxy", "--from", ":80", "--to", "10.0.0.21:8080", "--vip", $"{Vip}/24");
        WaitUntilVipIsServed("the tool");
    }

    private static InstallPage ReadPages() =>
        new([.. Pages.Select(page => Path.Combine(PackageBuild.Docs, page))]);

    /// <summary>A node keeps serving from the old files until it is restarted.</summary>
    private static void Upgrade(DebianMachine machine, string deb, string[] commands)
    {
        const string Running = "readlink /proc/$(systemctl show --property=MainPID --value haactors)/exe";
        machine.Run("rm haactors_*.deb");
        machine.Copy(deb, "/root");
        var (before, probe) = (machine.Run(Running), ConnectProbe.Start("client", Vip, 80, WaitTimeout));
        machine.Run(commands[0]);
        Assert.Equal(before, machine.Run(Running));
        Assert.Equal(0, probe.Stop().Requests.Lost);
        machine.Run(commands[1]);
        Assert.NotEqual(before, machine.Run(Running));
        WaitUntilVipIsServed("the upgraded node");
    }

    /// <summary>The first command leaves only configuration, logs and bans. The second leaves nothing.</summary>
    private static void Remove(DebianMachine machine, string[] commands)
    {
        const string Files = "find / -xdev -name '*haactors*' ! -path '/var/lib/dpkg/*' ! -path \"$PWD/*\"";
        machine.Run(commands[0]);
        WaitUntilVipIsServed("the other node");
        Assert.Empty(machine.Run("pidof haactors || true"));
        Assert.All(
            machine.Run(Files).Split('\n', StringSplitOptions.RemoveEmptyEntries),
            file => Assert.Matches("^/(etc|var/lib|var/log)/", file));
        Assert.Contains("cluster.key", machine.Run("ls /etc/haactors"));
        Assert.Contains("haactors.service", machine.Run("ls /etc/systemd/system/multi-user.target.wants"));
        machine.Run(commands[1]);
        Assert.Empty(machine.Run($"{Files}; getent passwd haactors_script haactors_worker || true; getent group haactors || true"));
    }

    /// <summary>Installs from the tar.gz and joins the remaining cluster.</summary>
    private static void InstallWithoutPackage(DebianMachine machine, DebianMachine other, string tarball, InstallPage page)
    {
        machine.Copy(tarball, "/root");
        machine.Run("mkdir /etc/haactors");
        machine.FakeScpFrom("10.0.0.12", other);
        machine.Run("scp -p '10.0.0.12:/etc/haactors/cluster.*' /etc/haactors/");
        machine.Run(page.TakeCommands("Other distributions") + page.TakeCommands("Under systemd"));
        Assert.StartsWith("haactors ", machine.Run("cd /usr/local/lib/haactors-*/bin && ./haactors version"));
        Poll.Until(
            () => other.Run("pbm node show -o json").Split("\"status\":\"up\"").Length == 3, WaitTimeout, "the node has joined again");

        var key = page.TakeCommands("The cluster's key").Split('\n', 2);
        machine.Run("rm /etc/haactors/cluster.key");
        machine.Run(key[0]);
        other.FakeScpFrom("10.0.0.11", machine);
        other.Run(key[1]);
        Assert.Equal(machine.Run("cat /etc/haactors/cluster.key"), other.Run("cat /etc/haactors/cluster.key"));
    }

    private static void WaitUntilVipIsServed(string description) =>
        Poll.Until(
            () => ConnectProbe.Fetch("client", Vip, 80) is { } body && body.StartsWith('s'), WaitTimeout, $"{description} serves {Vip}");
}
