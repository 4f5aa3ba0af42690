using System.Collections.Immutable;
using System.Net;
using HaActors.Config;
using HaActors.Config.Values;
using HaActors.Net.Model;

namespace HaActors.Tests.Shared;

/// <summary>
/// Reads configurations for a simulated machine that has eth0 with 10.77.0.11/24 and 2001:db8:77::11/64, and eth1 with 192.168.5.1/24.
/// </summary>
internal static class TestConfig
{
    public const string Node = "ha.node { name = h1, interface = eth0, address = 10.77.0.11 }\n";

    public const string App = """
        ha.backends.app.servers.s1.address = "10.77.0.12:8080"

        """;

    public static Interfaces Machine { get; } = new(ImmutableDictionary<string, ImmutableArray<IpPrefix>>.Empty
        .Add("eth0", [Prefix("10.77.0.11", 24), Prefix("2001:db8:77::11", 64), Prefix("fe80::11", 64)])
        .Add("eth1", [Prefix("192.168.5.1", 24)]));

    private static IpPrefix Prefix(string address, int length) => new(IPAddress.Parse(address), length);

    public static ConfigResult File(string path) => new HaConfigReader(Machine, "host-name").ReadFile(path, revision: 1);

    public static ConfigResult Text(string text)
    {
        using var files = new TempFiles();
        return File(files.Write("node.conf", text));
    }

    /// <summary>Asserts that the configuration is valid and returns its settings.</summary>
    public static HostSettings ReadValid(string text)
    {
        var result = Text(text);
        Assert.Empty(result.Errors);
        return result.Settings!;
    }

    /// <summary>Asserts that the configuration has exactly one error and returns it.</summary>
    public static ConfigError ReadSingleError(string text)
    {
        var result = Text(text);
        Assert.Null(result.Settings);
        return Assert.Single(result.Errors);
    }
}
