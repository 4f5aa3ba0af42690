using HaActors.Config.Values;
using HaActors.Tests.Shared;

namespace HaActors.Config.Tests;

/// <summary>Values that pass the first checks and must still produce an error or a result, never an exception.</summary>
public sealed class UnusualValueTests
{
    [Fact]
    public void Duration_below_a_microsecond_can_be_formatted()
    {
        Assert.True(Durations.TryParse("10.0000001s", out var duration));
        Assert.Equal("10000000.1us", Durations.Format(duration));
    }

    [Fact]
    public void Syslog_path_that_is_too_long_for_a_socket_is_rejected() => Assert.Equal(
        "ha.log.sessions.to",
        TestConfig.ReadSingleError(TestConfig.Node + $"ha.log.sessions.to = \"syslog:/{new string('a', 200)}\"").Path);

    [Fact]
    public void Server_name_duplicated_by_a_template_is_rejected_even_if_both_servers_use_track() => Assert.Equal(
        "ha.backends.b.servers.web.template",
        TestConfig.ReadSingleError(TestConfig.Node + """
            ha.backends.a { check.type = tcp, servers.s.address = "h:1" }
            ha.backends.b.servers {
              web1 { address = "h:1", track = "a/s" }
              web { address = "h:2", template = 1, track = "a/s" }
            }
            """).Path);
}
