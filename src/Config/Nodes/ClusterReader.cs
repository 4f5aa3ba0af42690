using HaActors.Config.Syntax;
using HaActors.Config.Values;

namespace HaActors.Config.Nodes;

/// <summary>Reads <c>ha.cluster</c>.</summary>
internal static class ClusterReader
{
    public const string InsecureVariable = "HAACTORS_INSECURE_CLUSTER";

    private static readonly string[][] ClusterBlocks = [["ha", "cluster"], ["akka", "cluster"], ["akka", "remote"]];

    /// <param name="root">The whole configuration, without defaults.</param>
    public static ClusterSettings Read(Section section, ConfigObject root)
    {
        var name = section.GetScalar("name");
        if (name is not null && !Names.IsClusterName(name.Text))
            section.Reading.Fail(name, Names.ClusterRule);
        var port = section.GetInt("port", 1, 65535);
        var seeds = section.GetList("seeds");
        // Seeds must be IP addresses. A node accepts only Akka messages that are addressed to its IP address, so a host name would never
        // work.
        foreach (var seed in seeds.Where(s => !Endpoints.TryParseNode(s.Text, port, out _)))
            section.Reading.Fail(seed, "must be \"ADDRESS:PORT\", in quotes: a node's address (IPv6 in brackets) and optional port");
        var tls = ClusterTlsReader.Read(section.GetSection("tls"));
        var settings = new ClusterSettings(
            name?.Text ?? "",
            port,
            [.. seeds.Select(s => Endpoints.TryParseNode(s.Text, port, out var seed) ? seed : default)],
            section.GetDuration("heartbeat-interval", TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(10)),
            section.GetDuration("acceptable-pause", TimeSpan.FromMilliseconds(500), TimeSpan.FromMinutes(5)),
            section.GetDuration("down-after", TimeSpan.FromSeconds(1), TimeSpan.FromHours(1)),
            tls)
        {
            Key = ClusterKeyReader.Read(section, tls is not null),
            IsInsecure = section.GetBool("insecure") || (section.FindOwn("insecure") is null && IsInsecureByDefault()),
        };
        section.RejectUnknownKeys();
        var hasSettings = ClusterBlocks.Any(path => root.Find(path) is ConfigObject block && WrittenValue.FromTree(block).Any(IsSet));
        return settings with { IsStandalone = settings.IsUnauthenticated && !hasSettings };
    }

    // An empty value, such as seeds = [], only repeats that the node runs alone.
    private static bool IsSet(WrittenValue value) => value.Value is not ("" or "[ ]" or "{ }") && value.Path != "ha.cluster.insecure";

    private static bool IsInsecureByDefault() =>
        Environment.GetEnvironmentVariable(InsecureVariable)?.ToLowerInvariant() is "on" or "true" or "yes" or "1";
}
