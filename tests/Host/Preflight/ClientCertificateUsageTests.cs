using HaActors.Host.Preflight;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Preflight;

public sealed class ClientCertificateUsageTests
{
    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 0)]
    public void Only_a_certificate_that_is_not_for_clients_produces_a_warning(bool serverOnly, int count)
    {
        using var ca = new TestCa();
        var issued = ca.Issue("lb", serverOnly: serverOnly);
        File.Copy(issued.Key, $"{issued.Certificate}.key");
        var settings = TestConfig.ReadValid($$"""
            {{TestConfig.Node}}
            ha.backends.app { tls { enabled = on, certificate = "{{issued.Certificate}}" }, servers.s.address = "10.77.0.12:443" }
            """);

        Assert.Equal(count, ClientCertificateUsage.FindWarnings(settings.Services).Count());
    }
}
