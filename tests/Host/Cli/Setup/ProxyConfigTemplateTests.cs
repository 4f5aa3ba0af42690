using System.Net;
using HaActors.Config;
using HaActors.Host.Cli.Setup;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Cli.Setup;

/// <summary>The configuration that <c>haactors proxy</c> generates from its switches.</summary>
public sealed class ProxyConfigTemplateTests
{
    private static readonly ServiceSwitches Switches = new() { From = [":80"], To = ["10.77.0.21:8080", "[2001:db8:77::22]:8080"] };

    [Fact]
    public void Switches_generate_a_frontend_a_backend_with_health_checks_and_a_status_page()
    {
        var settings = Good(Switches with { Mode = "http", Health = "/health" });
        var frontend = Assert.Single(settings.Services.Frontends);
        Assert.Equal(["0.0.0.0:80", "[::]:80"], frontend.Endpoints);
        var backend = Assert.Single(settings.Services.Backends, each => each.NeedsServers);
        Assert.Equal(["10.77.0.21:8080", "[2001:db8:77::22]:8080"], backend.Servers.Select(server => $"{server.Address}"));
        Assert.All(
            backend.Servers, server => Assert.Equal("/health", Assert.IsType<HttpProbeSettings>(backend.CheckOf(server)?.Probe).Uri.Text));
        Assert.Equal(8404, settings.Admin.Http?.Endpoint.Port);
        Assert.Empty(settings.Services.Vips);
    }

    [Theory]
    [InlineData("tcp", ":25", "", "main 0.0.0.0:25 [::]:25")]
    [InlineData("tcp", ":8080", "", "main 0.0.0.0:8080")]
    [InlineData("tcp", ":443", "a.test", "main 0.0.0.0:443 [::]:443")]
    [InlineData("http", ":81", "", "main 0.0.0.0:81 [::]:81")]
    [InlineData("http", "10.77.0.11:81 *:82-83", "", "main 10.77.0.11:81 0.0.0.0:82 0.0.0.0:83")]
    [InlineData("http", ":443", "a.test b.test", "main 0.0.0.0:443 [::]:443, redirect 0.0.0.0:80")]
    [InlineData("http", "10.77.0.11:443", "a.test", "main 10.77.0.11:443, redirect 10.77.0.11:80")]
    public void Site_or_service_has_failover_and_the_released_names(string mode, string from, string domains, string frontends)
    {
        var domain = domains.Length == 0 ? null : new DomainSwitches(domains.Split(' '), "ops@a.test", "", "");

        var services = Good(Switches with { Mode = mode, From = from.Split(' '), Domain = domain }).Services;

        Assert.Equal(frontends, string.Join(", ", services.Frontends.Select(x => $"{x.Name} {string.Join(' ', x.Endpoints)}").Order()));
        var main = services.Frontends.Single(each => each.Name == "main" && each.Serves("servers"));
        Assert.Equal(domains, string.Join(' ', main.Tls?.Acme.Single(acme => acme.Email == "ops@a.test").Names ?? []));
        Assert.Equal((mode == "http", mode == "tcp"), (services.Sites.Length == 1, main.ServiceProtocol == "tcp"));
        var backend = services.Backends.Single(each => each.Name == "servers");
        Assert.Equal(["s1", "s2"], backend.Servers.Select(server => server.Name));
        Assert.NotNull(backend.Balancing.Failover);
    }

    [Fact]
    public void Mode_kernel_is_accepted() =>
        Assert.NotNull(Good(Switches with { Mode = "kernel", To = ["10.77.0.21:80"] }).Services.Frontends.Single().Kernel);

    [Theory]
    [InlineData("10.77.0.100/24", "eth0", 100)]
    [InlineData("192.168.5.7/24", "eth1", 7)]
    [InlineData("2001:db8:77::1:5/64", "eth0", 5)]
    public void Vip_is_assigned_to_the_interface_whose_subnet_contains_it(string address, string link, int id)
    {
        var vip = Assert.Single(Good(Switches with { Vips = [address] }).Services.Vips);
        Assert.Equal((link, id, address), (vip.Interface, vip.Id, $"{Assert.Single(vip.Addresses)}"));
    }

    [Fact]
    public void Error_names_the_switch_that_caused_it()
    {
        var errors = Read(Switches with { From = [":0"], To = ["10.77.0.21"], Vips = ["10.9.0.1/24"], Mode = "udp" }).Errors;
        Assert.Equal(
            ["--from :0", "--mode udp", "--to 10.77.0.21", "--vip 10.9.0.1/24"],
            errors.Select(error => error.Source).Order(StringComparer.Ordinal));
    }

    private static HostSettings Good(ServiceSwitches switches)
    {
        var result = Read(switches);
        Assert.Empty(result.Errors);
        return result.Settings!;
    }

    private static ConfigResult Read(ServiceSwitches switches)
    {
        var machine = TestConfig.Machine with { ByName = TestConfig.Machine.ByName.Add("lo", [new IpPrefix(IPAddress.Loopback, 8)]) };
        return new HaConfigReader(machine, "h1")
            .ReadText(ProxyConfigTemplate.Render(switches, "127.0.0.1:8404", machine, clusterPort: 40001), revision: 1);
    }
}
