using HaActors.Host.Peers;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Peers;

public sealed class AkkaConfigSecretsTests
{
    [Fact]
    public void Akka_configuration_does_not_contain_the_key_path()
    {
        using var ca = new TestCa();
        var issued = ca.Issue("h1", "10.77.0.11");
        var plain = TestConfig.ReadValid(TestConfig.Node);
        var cluster = plain.Cluster with { Tls = new(issued.Certificate, issued.Key, ca.CaFile, VerifyAddress: false) };

        Assert.DoesNotContain(issued.Key, AkkaConfigBuilder.Build(plain with { Cluster = cluster }));
    }
}
