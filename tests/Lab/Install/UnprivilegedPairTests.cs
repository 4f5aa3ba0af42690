namespace HaActors.Lab.Tests.Install;

/// <summary>Root sets up a pair whose units have <c>User=</c>.</summary>
[Trait("Tier", "Release")]
public sealed class UnprivilegedPairTests
{
    private const string Account = """
        useradd --system svc; mkdir -p /etc/haactors /etc/systemd/system/haactors.service.d
        printf '[Service]\nUser=svc\nAmbientCapabilities=CAP_NET_RAW CAP_NET_ADMIN CAP_NET_BIND_SERVICE\n' \
            >/etc/systemd/system/haactors.service.d/user.conf
        systemctl daemon-reload
        """;

    [Theory]
    [InlineData("true")]
    [InlineData("install -d -o svc -g svc /var/lib/haactors")]
    public void Joined_node_can_read_what_root_has_written(string earlierState)
    {
        LabFixture.Require();
        Assert.SkipUnless(Directory.Exists(PackageBuild.Tree), "needs a Debian tree: ./ha test release makes it if a mirror is reachable");
        using var hosts = LabFixture.Hosts(("lb1", "10.0.0.11/24"), ("lb2", "10.0.0.12/24"));
        using var lb1 = DebianMachine.Boot(PackageBuild.Tree, "lb1");
        using var lb2 = DebianMachine.Boot(PackageBuild.Tree, "lb2");
        Array.ForEach([lb1, lb2], Install);
        lb1.Write("/etc/haactors/node.conf", "ha.sites.\":8080\".respond = hello\n");
        lb1.Run("systemctl enable --now haactors");
        lb2.Run(earlierState);
        var invitation = lb1.Run("haactors invite --vip 10.0.0.100/24").Split('\n');

        var joined = lb2.Run(invitation.Single(line => line.StartsWith("haactors join ", StringComparison.Ordinal)));

        Assert.Contains("lb2 has joined", joined);
        Assert.Equal("", lb2.Run("find /var/lib/haactors /etc/haactors/cluster.key ! -user svc"));
        Assert.StartsWith("OK", lb2.Run("haactors status --check"));
    }

    private static void Install(DebianMachine machine)
    {
        machine.Copy(PackageBuild.FindPackages().Deb, "/root");
        machine.Run($"apt install ./haactors_*.deb\n{Account}");
    }
}
