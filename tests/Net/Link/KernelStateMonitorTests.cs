using System.Net;
using HaActors.Net.Link;
using HaActors.Net.Model.Vips;
using HaActors.Net.Steering;
using HaActors.Net.Tests.Redundancy.Runtime;

namespace HaActors.Net.Tests.Link;

/// <summary>Only real changes by other programs are reported, and what other programs have set is not undone.</summary>
public sealed class KernelStateMonitorTests
{
    private const string ArpIgnore = "net/ipv4/conf/eth0/arp_ignore";

    private readonly List<KernelDriftEvents.Drift> _losses = [];
    private readonly KernelStateMonitor _states;

    public KernelStateMonitorTests()
    {
        var news = new KernelDriftEvents();
        news.Lost += _losses.Add;
        _states = new KernelStateMonitor(news);
    }

    [Fact]
    public void Setting_that_cannot_be_restored_is_reported_once()
    {
        _states.Add(new KernelState("setting", () => false, () => null));

        _states.Check();
        _states.Check();

        Assert.NotNull(Assert.Single(_losses).Error);
    }

    /// <summary>Covers rounding on kernels with HZ = 250, such as Debian's.</summary>
    [Fact]
    public Task Sysctl_of_a_virtual_mac_interface_is_reported_only_after_an_external_change() => TestNetworkNamespace.Run(() =>
    {
        var links = new VirtualLinks(new ArpSettings(), _states);
        var vip = LoopUnderTest.Vip() with { Interface = "eth0", VirtualMac = new VirtualMacSettings("vrrp.55", FromOwnMac: false) };
        Assert.True(links.TryCreate(vip, out _, out var refusal), refusal);
        _states.Check();
        Assert.Empty(_losses);

        SystemSettings.Write("net/ipv6/conf/vrrp.55/mldv2_unsolicited_report_interval", 1000);
        _states.Check();
        _states.Check();

        Assert.Null(Assert.Single(_losses).Error);
    });

    [Fact]
    public Task Loopback_address_without_an_origin_tag_is_not_reported_as_missing() => TestNetworkNamespace.Run(() =>
    {
        using var loopback = new LoopbackAddresses();
        Assert.Equal(0, loopback.Add(IPAddress.Parse("10.0.0.1"), TimeSpan.FromMinutes(1)));
        _states.Add(loopback.State);

        // This is how Linux before 5.18 stores it.
        TestNetworkNamespace.Ip("addr del 10.0.0.1/32 dev lo");
        TestNetworkNamespace.Ip("addr add 10.0.0.1/32 dev lo scope host valid_lft 60 preferred_lft 60");
        _states.Check();

        Assert.Empty(_losses);
    });

    [Theory]
    [InlineData("10.0.0.1")]
    [InlineData("fd00::1")]
    public Task Loopback_address_added_by_the_operator_is_not_removed(string address) => TestNetworkNamespace.Run(() =>
    {
        TestNetworkNamespace.Ip("link set lo up");
        TestNetworkNamespace.Ip($"addr add {address} dev lo");
        using var loopback = new LoopbackAddresses();

        Assert.Equal(0, loopback.Add(IPAddress.Parse(address), TimeSpan.FromMinutes(1)));
        Assert.Equal(0, loopback.Remove(IPAddress.Parse(address)));

        Assert.Contains($" {address}/", TestNetworkNamespace.Ip("addr show dev lo permanent"), StringComparison.Ordinal);
    });

    [Fact]
    public Task Arp_setting_that_another_program_raised_is_not_reverted() => TestNetworkNamespace.Run(() =>
    {
        SystemSettings.Write(ArpIgnore, 0);
        using (new ArpSettings().Acquire("eth0"))
            SystemSettings.Write(ArpIgnore, 2);

        Assert.Equal(2, SystemSettings.Read(ArpIgnore));
    });

    [Theory]
    [InlineData("net.ipv4.conf.eth0.arp_ignore = 1", 1)]
    [InlineData("-net/ipv4/conf/*/arp_ignore=1", 1)]
    [InlineData("# net.ipv4.conf.eth0.arp_ignore = 1", 0)]
    [InlineData("net.ipv4.conf.eth0.arp_ignore = 1\nnet.ipv4.conf.eth0.arp_ignore = 0", 0)]
    public Task Setting_configured_in_a_sysctl_file_is_not_reverted(string file, int expected) => TestNetworkNamespace.Run(() =>
    {
        var root = Directory.CreateTempSubdirectory();
        try
        {
            File.WriteAllText(Path.Combine(root.CreateSubdirectory("etc/sysctl.d").FullName, "90-arp.conf"), file);
            SystemSettings.Write(ArpIgnore, 1);

            SystemSettings.Revert(ArpIgnore, written: 1, original: 0, new SysctlFiles(root.FullName));

            Assert.Equal(expected, SystemSettings.Read(ArpIgnore));
        }
        finally
        {
            root.Delete(recursive: true);
        }
    });
}
