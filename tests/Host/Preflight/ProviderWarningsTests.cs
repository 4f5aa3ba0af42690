using HaActors.Host.Preflight;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Preflight;

public sealed class ProviderWarningsTests
{
    private const string Vip = TestConfig.Node + "ha.vips.web { id = 1, addresses = [\"203.0.113.7/32\"], provider = p }\n";
    private const string Cloud = Vip + "ha.providers.p { type = hetzner-cloud, token-file = /nonexistent/t, servers { h1 = 11 } }\n";
    private const string Dedicated = Cloud + "ha.providers.p { type = hetzner-dedicated, servers.h1 = 192.0.2.11 }\n";
    private const string Programs = Vip + "ha.providers.p { type = program, query = [/bin/q], claim = [/bin/c] }\n";

    [Fact]
    public void Config_check_warns_if_calls_per_hour_is_too_low_for_routine_polling()
    {
        const string text = Programs + "ha.node.shutdown-timeout = 30s\nha.providers.p.calls-per-hour = ";
        Assert.Empty(ProviderWarnings.Find(TestConfig.ReadValid(text + "240")));
        Assert.Contains("Raise it to 240", Assert.Single(ProviderWarnings.Find(TestConfig.ReadValid(text + "239"))));
    }

    [Fact]
    public void Config_check_warns_of_a_short_shutdown_timeout_a_missing_token_and_plain_HTTP() => Assert.Collection(
        ProviderWarnings.Find(TestConfig.ReadValid(Dedicated + "ha.providers.p.url = \"http://api.invalid\"")),
        warning => Assert.Contains("shutdown-timeout", warning),
        warning => Assert.Contains("does not exist", warning),
        warning => Assert.Contains("unencrypted", warning));
}
