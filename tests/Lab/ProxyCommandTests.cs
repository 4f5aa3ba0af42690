using HaActors.Lab.Network;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests;

/// <summary>Runs <c>haactors proxy</c> as a user would.</summary>
public sealed class ProxyCommandTests
{
    [Fact]
    public void Proxy_command_serves_a_vip_without_a_configuration_file()
    {
        using var hosts = LabFixture.Hosts(("a", "10.77.0.11/24"), ("client", "10.77.0.2/24"));
        Programs.Serve("a", "s1", "10.77.0.11:8081");
        Shell.Start(
            Path.Combine(LabNetwork.StateFolder, "proxy.log"),
            "ip",
            "netns",
            "exec",
            LabNetwork.NamespaceOf("a"),
            Programs.Find("haactors"),
            "proxy",
            "--from",
            ":80",
            "--to",
            "10.77.0.11:8081",
            "--vip",
            "10.77.0.100/24")
                .Dispose();
        string[] curl = ["curl", "-s", "--retry", "60", "--retry-connrefused", "--retry-delay", "1", "--connect-timeout", "2"];
        Assert.StartsWith("s1", Programs.RunIn("client", [.. curl, "--retry-all-errors", "http://10.77.0.100/"]).Output);
        Poll.Until(
            () => Programs.RunIn("a", [.. curl, "http://127.0.0.1:8404/"]).Output.Contains("10.77.0.11:8081", StringComparison.Ordinal),
            TimeSpan.FromMinutes(1),
            "the page shows the server");
    }
}
