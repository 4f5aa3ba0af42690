using System.Net.Sockets;
using HaActors.Lab.Network;
using HaActors.Lab.Sites;
using HaActors.Lab.Tests.Platforms;
using static HaActors.Lab.Tests.Handover.HandoverSite;
using static HaActors.Lab.Tests.Http3.Http3Site;
using static HaActors.Lab.Tests.Worker.UpgradeSite;

namespace HaActors.Lab.Tests.Http3;

/// <summary>What happens to QUIC connections when their worker, their VIP or their client changes.</summary>
[Trait("Tier", "Release")]
public sealed class Http3EventTests(ITestOutputHelper log)
{
    private readonly Downloads _downloads = new();

    [Fact]
    public void Downloads_survive_reloads_a_rollback_and_upgrades()
    {
        using var site = new Http3Site(log, "a");
        var node = site.Nodes[0];
        StartWhilePortIsTaken(site);
        _downloads.Add("the start");

        Reload(node, "ha.site-defaults.headers.X-Revision = second");
        _downloads.Add("a reload");
        Reload(node, $"ha.frontends.sites-https.bind = [\"{V4}:443\", \"[{V6}]:443\"]");
        _downloads.Add("narrower binds");
        Assert.Contains("alt-svc", ReadHead(), StringComparison.OrdinalIgnoreCase);
        File.WriteAllText(PathOf("broken.conf"), $$"""
            include "{{node.Config}}"
            ha.frontends.taken { bind = "127.0.0.1:7000", mode = http }
            """);
        using (CreateIn("a", () => new TcpListener(System.Net.IPAddress.Loopback, 7000), listener => listener.Start()))
        {
            var script = $"[ $1 = node ] || exec $real \"$@\"\nexec $real node --config {PathOf("broken.conf")}";
            Assert.Contains("127.0.0.1:7000", UpgradeToScript(script).Error, StringComparison.Ordinal);
        }

        _downloads.Add("a rollback");
        for (var upgrade = 1; upgrade <= 2; upgrade++)
        {
            Assert.Equal((0, ""), UpgradeTo(Programs.Find("haactors")));
            _downloads.Add($"upgrade {upgrade}");
            Assert.Equal(upgrade + 1, node.WorkerIds.Count);
        }

        Reload(node, "ha.site-defaults.http3 = off");
        Assert.DoesNotContain("alt-svc", ReadHead(), StringComparison.OrdinalIgnoreCase);
        _downloads.AssertProgress("turning HTTP/3 off");
        _downloads.AssertComplete();
        Await("the old workers end and the port is free", () => node.WorkerIds.Count == 1 && Run("a", "ss", "-Hlun", "sport = 443") == "");
        using (CreateIn("a", () => new UdpClient(443)))
        {
            LabSite.Configure("", node);
            Assert.Contains("http3 = on: UDP *:443: the port is in use", node.Pbm("config", "reload").Error, StringComparison.Ordinal);
        }

        Reload(node, "");
        Downloads.AssertStatelessReset(() => Run("a", "sh", "-c", $"kill -KILL {node.WorkerIds[0]}"));
        _downloads.Add("a crash of the worker");
        _downloads.AssertComplete();
        Assert.Equal(0, node.Stop());
    }

    [Fact]
    public void Downloads_survive_moves_and_a_pause_and_a_host_loss_resets_them()
    {
        using var site = new Http3Site(log, "h1", "h2");
        var (first, second) = (site.Nodes[0], site.Nodes[1]);
        second.Environment.Add($"LD_LIBRARY_PATH={Platform.FindOldestNftables()}");
        site.Start();
        site.Move(first);
        _downloads.Add("the start");

        site.Move(second);
        Await("the drain counts them", () => HasLogged(first, "web: 2 connections stay here"));
        _downloads.Add("a planned move");
        ChangeClientAddress(50);
        second.PauseMachine(() => Thread.Sleep(TimeSpan.FromSeconds(2)));
        _downloads.Add("a pause");
        Await("the VIP returns", () => site.Owner == second);
        var (status, output, error) = Upgrade(second);
        Assert.True(status == 0, output + error);
        _downloads.Add("an upgrade");
        Array.ForEach(site.Nodes, node => Reload(node, "ha.site-defaults.http3 = off"));
        _downloads.AssertProgress("turning HTTP/3 off");
        _downloads.AssertComplete();
        Reload(first, "");

        site.Move(second);
        Reload(second, "ha.vips.web.drain-timeout = 1s");
        _downloads.Add("a reload");
        Command(second, "node", "drain", "-node", second.Name);
        _downloads.AwaitEnd();
        Assert.True(HasLogged(second, "the drain timeout expired with 2 connections"));

        Command(second, "node", "undrain", "-node", second.Name);
        site.Move(first);
        Downloads.AssertStatelessReset(() => LabNetwork.SetCable(first.Name, plugged: false));
    }

    [Fact]
    public void Downloads_from_a_spread_vip_survive_address_changes_and_a_pause()
    {
        using var site = new Http3Site(log, "h1", "h2");
        site.Start("ha.vips.web.spread = connections");
        for (var host = 50; host < 56; host++)
        {
            _downloads.Add("an address change");
            ChangeClientAddress(host);
        }

        Assert.All(site.Nodes, node => Assert.NotEmpty(Run(node.Name, "ss", "-Htn", "state", "established", "dport = 8080")));
        site.Move(site.Nodes.First(node => node != site.Owner));
        _downloads.AssertProgress("a planned move");
        site.Owner!.PauseMachine(() => Thread.Sleep(TimeSpan.FromSeconds(2)));
        _downloads.AssertProgress("a pause");
        _downloads.AssertComplete();
    }

    private static T CreateIn<T>(string host, Func<T> create, Action<T>? prepare = null)
    {
        T created = default!;
        NamespaceThread.Start(host, () => created = create()).Join();
        prepare?.Invoke(created);
        return created;
    }

    private static void StartWhilePortIsTaken(Http3Site site)
    {
        const string problem = "serves no HTTP/3 on UDP *:443: the port is in use";
        using (CreateIn("a", () => new UdpClient(443)))
        {
            site.Start();
            Await("status warns", () => HasProblem(site.Nodes[0], problem));
            Assert.DoesNotContain("alt-svc", ReadHead(), StringComparison.OrdinalIgnoreCase);
        }

        Await("the warning ends", () => !HasProblem(site.Nodes[0], problem));
        Assert.Contains("alt-svc", ReadHead(), StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>Translates the clients' addresses as a NAT would, and then drops the replies to their previous ones.</summary>
    private void ChangeClientAddress(int host)
    {
        Ip("c", "addr", "add", $"10.77.0.{host}/24", "dev", "eth0");
        Ip("c", "addr", "add", $"fd77::{host}/64", "dev", "eth0", "nodad", "preferred_lft", "0");
        Run("c", "nft", $$"""
            add table inet moved; flush table inet moved
            add chain inet moved requests { type filter hook postrouting priority 0; }
            add chain inet moved replies { type filter hook prerouting priority 0; }
            add rule inet moved requests udp dport 443 ip saddr set 10.77.0.{{host}}
            add rule inet moved requests udp dport 443 ip6 saddr set fd77::{{host}}
            add rule inet moved replies udp sport 443 ip daddr set 10.77.0.1
            add rule inet moved replies udp sport 443 ip6 daddr set fd77::1
            """);
        _downloads.AssertProgress("an address change");
        Run("c", "nft", $"""
            insert rule inet moved replies udp sport 443 ip daddr != 10.77.0.{host} drop
            insert rule inet moved replies udp sport 443 ip6 daddr != fd77::{host} drop
            """);
        _downloads.AssertProgress("the loss of the previous address");
    }
}
