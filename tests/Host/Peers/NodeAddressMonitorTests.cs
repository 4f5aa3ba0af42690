using System.Collections.Immutable;
using System.Net;
using System.Net.NetworkInformation;
using HaActors.Config.Values;
using HaActors.Host.Peers;
using HaActors.Net.Model;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Peers;

public sealed class NodeAddressMonitorTests
{
    private readonly List<string> _lost = [];
    private readonly List<string> _logged = [];
    private readonly NodeAddressMonitor _watch;
    private Interfaces _machine = TestConfig.Machine;

    public NodeAddressMonitorTests() => _watch = new NodeAddressMonitor(
        TestConfig.ReadValid(TestConfig.Node + "ha.vips.web { id = 51, addresses = [\"10.77.0.101/24\"] }").Services,
        () => _machine,
        _lost.Add,
        new TestLogger(_logged.Add));

    [Fact]
    public void Lost_node_address_is_reported_once_with_the_remaining_addresses()
    {
        _machine = With("10.77.0.77", "10.77.0.101");
        Poll(5);
        var message = Assert.Single(_lost);
        Assert.StartsWith("10.77.0.11, the address of this node, is gone from eth0, which has 10.77.0.77: ", message);
        Assert.Equal([message], _logged);

        _machine = TestConfig.Machine;
        Poll(2);
        Assert.Equal("10.77.0.11, the address of this node, is assigned to a local interface again", Assert.Single(_logged[1..]));
    }

    [Fact]
    public void Failed_interface_query_does_not_stop_the_monitor()
    {
        var refuses = true;
        var watch = new NodeAddressMonitor(
            TestConfig.ReadValid(TestConfig.Node).Services,
            () => refuses ? throw new NetworkInformationException(24) : With("10.77.0.77"),
            _lost.Add,
            new TestLogger(_logged.Add));
        watch.Poll();
        refuses = false;
        watch.Poll();
        Assert.Empty(_lost);
        watch.Poll();
        Assert.Single(_lost);
    }

    [Fact]
    public void Brief_network_restart_is_not_reported()
    {
        _machine = With();
        Poll(1);
        _machine = TestConfig.Machine;
        Poll(1);
        _machine = With();
        Poll(1);
        Assert.Empty(_lost);
        Assert.Empty(_logged);
    }

    private void Poll(int times)
    {
        for (var i = 0; i < times; i++)
            _watch.Poll();
    }

    private static Interfaces With(params string[] addresses) => new(ImmutableDictionary<string, ImmutableArray<IpPrefix>>.Empty
        .Add("eth0", [.. addresses.Select(address => new IpPrefix(IPAddress.Parse(address), 24))]));
}
