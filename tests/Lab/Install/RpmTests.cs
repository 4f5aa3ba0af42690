using System.Text.RegularExpressions;
using HaActors.Lab.Measure;
using HaActors.Lab.Network;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Install;

/// <summary>
/// Runs the RPM with Debian's rpm, systemd and firewalld. That rpm does not know Debian's packages, so dependencies are not resolved.
/// </summary>
[Trait("Tier", "Release")]
public sealed class RpmTests
{
    private const string Vip = "10.0.0.100";
    private const string RunningProgram = "readlink /proc/$(systemctl show --property=MainPID --value haactors)/exe";

    private const string Configuration = $$"""
        ha.cluster { seeds = [10.0.0.11, 10.0.0.12] }
        ha.vips.main.addresses = ["{{Vip}}/24"]
        ha.sites."*" { https = off, to = "10.0.0.21:8080" }
        """;

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(2);

    [Fact]
    public void Rpm_has_the_files_of_the_Debian_package_and_the_archive_has_the_licence_and_manual()
    {
        var (deb, tarball) = PackageBuild.FindPackages();
        var inRpm = Shell.Run("rpm", "--dbpath", "/dev/null", "--nosignature", "-qlp", PackageBuild.FindRpm()).Split('\n');
        var inDeb = Shell.Run("dpkg-deb", "--info", deb, "md5sums").Trim().Split('\n').Select(line => $"/{line.Split("  ")[1]}");
        var inArchive = Shell.Run("tar", "-tf", tarball);

        Assert.Equal(
            [
                "/etc/needrestart/restart.d/haactors.service", "/lib/systemd/system/haactors.service",
                "/usr/share/doc/haactors/changelog.gz", "/usr/share/lintian/overrides/haactors",
            ],
            inDeb.Select(file => file.Replace("/usr/lib/haactors/", "/usr/libexec/haactors/")).Except(inRpm));
        Assert.All(["LICENSE", "copyright", "docs/README.md", "logrotate"], file => Assert.Contains($"/{file}\n", inArchive));
    }

    [Fact]
    public void Rpm_is_installed_upgraded_and_removed_behind_firewalld()
    {
        LabFixture.Require();
        Assert.SkipUnless(Directory.Exists(PackageBuild.Tree), "needs a Debian tree: ./ha test release makes it if a mirror is reachable");
        var rpm = PackageBuild.FindRpm();
        using var hosts = LabFixture.Hosts(("h1", "10.0.0.11/24"), ("h2", "10.0.0.12/24"), ("s1", "10.0.0.21/24"));
        Programs.Serve("s1", "s1", "10.0.0.21:8080");
        using var machine = DebianMachine.Boot(PackageBuild.Tree, "h1");
        machine.Run("apt-get install --no-install-recommends rpm iproute2");

        var release = Version.Parse(Path.GetFileName(rpm).Split('-')[1]);
        Assert.Contains("write your sites", InstallAs($"{release}+1", rpm, machine));
        machine.Write("/etc/haactors/node.conf", Configuration);
        machine.Run("haactors cluster-key");
        Assert.Contains("ha.vips.main: libpcap is not installed", machine.Run("! haactors check"));
        machine.Run("apt-get install --no-install-recommends libpcap0.8 firewalld netbase");
        machine.Run("haactors check && systemctl enable --now haactors firewalld");

        OpenFirewall(machine);
        Assert.Contains("skips a release", InstallAs($"{release.Major}.{release.Minor + 3}.0+1", rpm, machine));
        Upgrade(rpm, machine);
        Remove(machine);
    }

    private static string InstallAs(string version, string rpm, DebianMachine machine)
    {
        PackageBuild.Run("sh", DebianMachine.Script("renumber-rpm.sh"), PackageBuild.Root, rpm, version, machine.Home);
        return machine.Run("rpm --upgrade --nodeps haactors-*.rpm; rm haactors-*.rpm");
    }

    private static void OpenFirewall(DebianMachine machine)
    {
        Poll.Until(() => machine.Try("firewall-cmd --state && ss -ltn | grep :4053").Status == 0, WaitTimeout, "both have started");
        Assert.False(ReachesClusterPort("h2"));

        var page = File.ReadAllText(Path.Combine(PackageBuild.Docs, "start", "requirements.md"));
        machine.Run(Regex.Match(page, "(?s)### firewalld.*?```sh\n(.*?)```").Groups[1].Value);

        Assert.True(ReachesClusterPort("h2"));
        Assert.False(ReachesClusterPort("s1"));
        WaitUntilVipIsServed();
    }

    private static void Upgrade(string rpm, DebianMachine machine)
    {
        machine.Run("echo '# edited' >>/etc/logrotate.d/haactors");
        machine.Copy(rpm, "/root");
        var before = machine.Run(RunningProgram);

        Assert.Contains("haactors upgrade starts this one", machine.Run("rpm --upgrade --oldpackage --nodeps haactors-*.rpm"));

        Assert.Equal(before, machine.Run(RunningProgram));
        Assert.DoesNotContain("obsolete", machine.Run("ls /usr/libexec/haactors/current/"));
        machine.Run("grep edited /etc/logrotate.d/haactors && systemctl is-enabled haactors");
        machine.Run("haactors upgrade");
        // The node has its own mount namespace, so in this chroot its path has a prefix.
        Assert.EndsWith(machine.Run("readlink -f /usr/bin/haactors"), machine.Run(RunningProgram));
        WaitUntilVipIsServed();
    }

    private static void Remove(DebianMachine machine)
    {
        machine.Run("rpm --erase haactors");

        Assert.Empty(machine.Run("pidof haactors || find /usr /etc/systemd -name '*haactors*' -o -name 'pbm*'"));
        Assert.DoesNotContain(Vip, LabNetwork.ReadAddresses("h1"));
        Assert.Equal(Configuration, machine.Run("cat /etc/haactors/node.conf"));
        // The rule of the manual still names the service.
        machine.Run("firewall-cmd --reload && firewall-cmd --state && firewall-cmd --query-service=http");
    }

    private static bool ReachesClusterPort(string host) =>
        Programs.RunIn(host, "timeout", "10", "bash", "-c", ": </dev/tcp/10.0.0.11/4053").Status == 0;

    private static void WaitUntilVipIsServed() =>
        Poll.Until(() => ConnectProbe.Fetch("h2", Vip, 80) is ['s', ..], WaitTimeout, $"{Vip} is served");
}
