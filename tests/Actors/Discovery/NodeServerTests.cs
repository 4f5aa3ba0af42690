using System.Net;
using HaActors.Actors.Discovery;
using HaActors.Actors.Intent;
using HaActors.Net.Discovery;
using HaActors.Net.Model;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Discovery;

/// <summary>The servers of <c>to-nodes</c>, as h1 sees them. Each lookup has a new source, as after a restart.</summary>
public sealed class NodeServerTests
{
    private const string Second = "10.0.0.12:4053";

    private static readonly OperatorIntent Drained = OperatorIntent.Empty.With(IntentKey.Drain, "h2", OperatorIntent.Drained);

    private static readonly NodeConfiguration Settings = Samples.Settings("h1", Samples.Vips(1)) with
    {
        Node = new NodeSettings("h1", "eth0", IPAddress.Parse("10.0.0.11"), 100),
        Backends = [Samples.Backend with { Servers = [], Discovery = new NodeDiscovery(25) }],
    };

    private readonly DiscoveredServers _lists = new();

    [Fact]
    public async Task Servers_follow_the_members()
    {
        Assert.Equal(
            "10.0.0.11:25 Ready, 10.0.0.12:25 Ready, [2001:db8::13]:25 Ready",
            await LookUpAsync(OperatorIntent.Empty, ("h3", "[2001:db8::13]:4053"), ("h2", Second), ("h1", "10.0.0.11:4053")));
        Assert.Equal("10.0.0.11:25 Ready", await LookUpAsync(OperatorIntent.Empty));
    }

    [Theory]
    [InlineData("10.0.0.11", "10.0.0.11:25")]
    [InlineData(null, "")]
    public async Task Node_on_loopback_never_reaches_its_server_through_loopback(string? machine, string expected)
    {
        var self = Settings.Node with { Address = IPAddress.Loopback };
        var address = machine is null ? null : IPAddress.Parse(machine);
        using var source = new NodeSource(25, self, () => [("h1", "127.0.0.1:4053")], () => address);

        var result = await source.LookUpAsync();

        Assert.Equal(expected, string.Join(' ', result.Servers!.Value.Select(server => server.Address)));
        Assert.Equal(machine is null, result.Error.Length > 0);
    }

    [Fact]
    public void Main_address_of_the_machine_is_on_the_interface_with_a_gateway()
    {
        MachineAddress[] addresses =
        [
            new(IPAddress.Parse("172.17.0.1"), "docker0", HasGateway: false),
            .. "fe80::1 169.254.0.1 2001:db8::1 10.0.0.11".Split(' ').Select(IPAddress.Parse)
                .Select(address => new MachineAddress(address, "eth0", HasGateway: true)),
        ];

        Assert.Equal("10.0.0.11", $"{MachineAddress.SelectMain(addresses)}");
    }

    [Fact]
    public async Task Server_is_drained_with_its_node_even_if_that_is_only_known_as_a_seed_after_a_restart()
    {
        Assert.Equal("10.0.0.11:25 Ready, 10.0.0.12:25 Drain", await LookUpAsync(Drained, ("h2", Second)));
        Assert.EndsWith("12:25 Drain", await LookUpAsync(Drained, (Second, Second)));
        Assert.EndsWith("12:25 Ready", await LookUpAsync(Drained.With(IntentKey.Drain, "h2", ""), ("h2", Second)));
    }

    [Theory]
    [InlineData("maint", "Maint")]
    [InlineData("ready", "Drain")]
    public async Task Stricter_state_of_server_and_node_applies(string own, string expected) =>
        Assert.EndsWith(expected, await LookUpAsync(Drained.With(IntentKey.ServerState, "app/10-0-0-12_25", own), ("h2", Second)));

    private async Task<string> LookUpAsync(OperatorIntent intent, params (string Name, string Endpoint)[] members)
    {
        using var source = ServerSource.Create(Settings.Backends[0], Settings, _lists, TimeProvider.System, () => members);
        var found = (await source.LookUpAsync()).Servers ?? [];
        _lists.Set(new DiscoveredList("app", "h1", [.. found.Select(server => $"{server}")], 1, 1, ""));
        var effective = EffectiveServers.Compute(Settings, intent, _lists);
        var states = new AddressStates(effective, intent).ToOverrides();
        return string.Join(", ", effective.Backends[0].Servers.Select(each => $"{each.Address} {states.StateOf("app", each.Name)}"));
    }
}
