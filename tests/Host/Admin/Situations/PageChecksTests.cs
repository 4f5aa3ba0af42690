using HaActors.Actors.Model;
using HaActors.Actors.Serving;
using HaActors.Net.Model.Checks;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Admin.Situations;

public sealed class PageChecksTests
{
    [Theory]
    [InlineData("", true)]
    [InlineData("ha.sites.\"shop.test\".backend.status-probe = off", false)]
    [InlineData("ha.site-defaults.backend.status-probe = off", false)]
    [InlineData("ha.backend-defaults.status-probe = off", false)]
    public void One_key_turns_the_probe_off_for_a_site_and_its_paths(string key, bool isOn)
    {
        var settings = TestConfig.ReadValid($$"""
            ha.node { name = h1, interface = eth0 }
            ha.sites."shop.test" { to = "10.0.0.21:80", https = off, paths."/api".to = "10.0.0.22:80" }
            {{key}}
            """).Services;

        Assert.Equal([isOn, isOn], settings.Backends.Where(backend => backend.NeedsServers).Select(backend => backend.UsesStatusProbe));
    }

    [Theory]
    [InlineData("on", "shop.test")]
    [InlineData("off", "fixed.test")]
    public void Probe_sends_the_same_tls_name_as_a_visit(string flag, string expected)
    {
        var settings = TestConfig.ReadValid($$"""
            ha.node { name = h1, interface = eth0 }
            ha.sites."shop.test" { to = "https://10.0.0.21", https = off, backend.tls { sni = fixed.test, sni-from-host = {{flag}} } }
            """).Services;
        var backend = settings.Backends.Single(each => each.NeedsServers);

        var request = ((PageProbeSettings)PageChecks.Create(ServiceMap.Of(settings), backend, backend.Servers[0]).Probe).Request;

        Assert.Equal(expected, request.Tls!.Sni);
    }

    [Theory]
    [InlineData("", "/")]
    [InlineData("health = /up", "/up")]
    public void Probe_of_a_site_has_its_host_and_the_headers_of_its_visitors(string health, string uri)
    {
        var settings = TestConfig.ReadValid($$"""
            ha.node { name = h1, interface = eth0 }
            ha.sites."shop.test" { to = "10.0.0.21:80", https = off, request-headers.X-Tenant = a, {{health}} }
            """).Services;
        var backend = settings.Backends.Single(each => each.NeedsServers);

        var request = ((PageProbeSettings)PageChecks.Create(ServiceMap.Of(settings), backend, backend.Servers[0]).Probe).Request;

        Assert.Equal(("GET", "shop.test", uri, true), (request.Method, request.Host, request.Uri.Text, PageChecks.ResemblesVisit(backend)));
        Assert.Equal(
            [
                "User-Agent: haactors-status", "X-Forwarded-For: 127.0.0.1", "X-Forwarded-Host: shop.test", "X-Forwarded-Proto: http",
                "X-Real-IP: 127.0.0.1", "X-Tenant: a",
            ],
            request.Headers.Order(StringComparer.Ordinal));
    }
}
