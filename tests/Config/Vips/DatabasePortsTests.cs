using HaActors.Net.Model;
using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Vips;

/// <summary>Which connections to a VIP count as sessions of another program's database.</summary>
public sealed class DatabasePortsTests
{
    private const string Role = "ha.backends.db { servers = \"10.77.0.21:7432\", check { type = redis, role = primary } }\n"
        + "ha.vips.db.requires = [db]\n";

    [Theory]
    [InlineData("", 3306, true)]
    [InlineData("", 27017, true)]
    [InlineData("", 443, false)]
    [InlineData("", 7432, false)]
    [InlineData("ha.vips.db.drain-timeout = 5m", 3306, false)]
    [InlineData("ha.vip-defaults.drain-timeout = 5m", 3306, false)]
    [InlineData("ha.vips.db.spread = clients", 3306, false)]
    [InlineData("ha.services.own { listen = 3306, to = a }", 3306, false)]
    [InlineData("ha.services.own { listen = 3306, to = a }", 5432, true)]
    [InlineData("ha.services.own { listen = \"10.77.0.100:3306\", to = a }", 3306, false)]
    [InlineData("ha.services.own { listen = \"127.0.0.1:3306\", to = a }", 3306, true)]
    [InlineData(Role, 7432, true)]
    [InlineData(Role, 25, false)]
    [InlineData(Role + "ha.services.own { listen = 7432, to = a }", 7432, false)]
    public void Port_counts_unless_a_frontend_has_it_or_the_timeout_is_written(string lines, int port, bool counts)
    {
        var settings = TestConfig.ReadValid($"ha.vips.db.addresses = [\"10.77.0.100/24\"]\n{lines}").Services;

        Assert.Equal(counts, DatabasePorts.Of(settings).GetValueOrDefault("db")?.Contains(port) == true);
    }
}
