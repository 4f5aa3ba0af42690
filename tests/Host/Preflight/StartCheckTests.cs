using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using HaActors.Config;
using HaActors.Config.Values;
using HaActors.Host.Preflight;
using HaActors.Net.Model;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Preflight;

public sealed class StartCheckTests
{
    private static readonly Privileges All = new(ulong.MaxValue, 1024);
    private static readonly Privileges None = new(0, 1024);

    /// <summary>Loopback stands in for a real interface, because its address can be bound on any machine.</summary>
    private static readonly Interfaces Loopback = new(ImmutableDictionary<string, ImmutableArray<IpPrefix>>.Empty
        .Add("eth0", [new IpPrefix(IPAddress.Loopback, 8)]));

    private static HostSettings Settings(string text)
    {
        var good = TestConfig.ReadValid(TestConfig.Node + TestConfig.App + text);
        return good with { Services = good.Services with { Node = good.Services.Node with { Address = IPAddress.Loopback } } };
    }

    private static string FreePorts() => $"ha.cluster.port = {TestPorts.Next()}\nha.admin.pbm.port = {TestPorts.Next()}\n";

    [Fact]
    public void Check_passes_with_free_ports_and_all_privileges()
    {
        Assert.Empty(StartCheck.FindErrors(Settings(FreePorts()), Loopback, All));
    }

    [Fact]
    public void Missing_interface_error_lists_the_existing_interfaces()
    {
        // A missing VIP interface does not prevent the start: the VIP waits for it.
        var settings = Settings(FreePorts() + "ha.vips.web { id = 1, interface = eth8, addresses = [\"10.1.0.101/24\"] }");
        settings = settings with { Services = settings.Services with { Node = settings.Services.Node with { Interface = "eth7" } } };
        Assert.Equal(
            "there is no interface eth7 on this machine; it has eth0", Assert.Single(StartCheck.FindErrors(settings, Loopback, All)));
    }

    [Theory]
    [InlineData("ha.cluster.port = ", "ha.cluster.port", "")]
    [InlineData("ha.admin.pbm.port = ", "ha.admin.pbm", ". To run beside another node, set ha.admin.pbm.port to a free port, such as 9111")]
    public void Port_in_use_is_reported_with_its_configuration_key(string line, string key, string advice)
    {
        using var other = new TcpListener(IPAddress.Loopback, 0);
        other.Start();
        var endpoint = (IPEndPoint)other.LocalEndpoint;
        var message = Assert.Single(StartCheck.FindErrors(Settings(FreePorts() + line + endpoint.Port), Loopback, All));
        Assert.Equal($"cannot listen on {endpoint} ({key}): another process listens there{advice}", message);
    }

    [Fact]
    public void Capabilities_are_needed_for_vips_and_low_ports()
    {
        var settings = Settings("""
            ha.vips.web { id = 1, addresses = ["10.77.0.101/24"] }
            ha.frontends.www { bind = "*:80", backend = app }
            """);
        var messages = None.FindMissing(settings).ToArray();
        Assert.Equal(["CAP_NET_ADMIN", "CAP_NET_RAW", "CAP_NET_BIND_SERVICE"], messages.Select(s => s.Split(' ', ':')[2]));
        Assert.Empty(All.FindMissing(settings));
    }

    [Fact]
    public void High_ports_without_vips_need_no_capability()
    {
        Assert.Empty(None.FindMissing(Settings("ha.frontends.www { bind = \"*:8080\", backend = app }")));
    }

    [Fact]
    public void Missing_CAP_KILL_is_reported_if_a_track_script_is_configured()
    {
        var settings = TestConfig.ReadValid(TestConfig.Node + "ha.track.ready { type = script, command = /bin/true }");
        Assert.Empty(All.FindRestrictions(settings));
        Assert.Empty(None.FindRestrictions(settings));
        Assert.Contains("CAP_KILL", Assert.Single((All with { Effective = ~(1UL << 5) }).FindRestrictions(settings)));
    }

    [Theory]
    [InlineData("systemd/haactors.service", "CapabilityBoundingSet=")]
    [InlineData("packaging/compose.yaml", "cap_add:")]
    public void Shipped_systemd_unit_and_compose_file_grant_CAP_KILL(string file, string key) =>
        Assert.Contains(File.ReadLines(InRepository(file)), line => line.Contains(key) && line.Contains("KILL"));

    [Fact]
    public void Privileges_of_this_process_can_be_read()
    {
        Assert.InRange(Privileges.OfThisProcess().FirstUnprivilegedPort, 0, 65535);
    }

    private static string InRepository(string path, [CallerFilePath] string file = "") =>
        Path.Combine(Path.GetDirectoryName(file)!, "../../..", path);
}
