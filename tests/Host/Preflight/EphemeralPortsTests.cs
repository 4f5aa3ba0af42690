using HaActors.Host.Preflight;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Preflight;

public sealed class EphemeralPortsTests
{
    [Theory]
    [InlineData("50000-50100", "", "50000-50100")]
    [InlineData("32700-32800", "8080,40000-40010", "8080,40000-40010,32768-32800")]
    [InlineData("50000-50100", "50000-50100", null)]
    [InlineData("30000-30100", "", null)]
    [InlineData("50000", "", null)]
    public void Unreserved_range_gets_the_value_to_set(string listen, string reserved, string? advised)
    {
        var settings = TestConfig.ReadValid($"ha.services.x {{ listen = \"{listen}\", to = a, keep-port = on }}").Services;

        Assert.Equal(advised, EphemeralPorts.FindWarnings(settings, "32768\t60999", reserved).SingleOrDefault()?.Split(" = ")[^1]);
    }
}
