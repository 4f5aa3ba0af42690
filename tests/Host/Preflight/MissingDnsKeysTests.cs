using HaActors.Host.Preflight;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Preflight;

public sealed class MissingDnsKeysTests
{
    [Theory]
    [InlineData("/usr/share/haactors/dns/nsupdate, /no/dns.key, ns1.example.com", 1)]
    [InlineData("/usr/share/haactors/dns/cloudflare, /dev/null", 0)]
    [InlineData("/usr/share/haactors/dns/lexicon, /no/dns.key, hetzner", 1)]
    [InlineData("/usr/local/bin/own, /no/dns.key", 0)]
    public void Only_the_missing_key_of_a_packaged_program_is_reported(string command, int warnings)
    {
        var settings = TestConfig.ReadValid($$"""
            {{TestConfig.Node}}
            ha.sites."*.example.com" { to = "10.77.0.12:80", acme.dns-program = [{{command}}] }
            """);

        Assert.Equal(warnings, MissingDnsKeys.FindWarnings(settings.Services).Count(text => text.Contains("/no/dns.key is missing")));
    }
}
