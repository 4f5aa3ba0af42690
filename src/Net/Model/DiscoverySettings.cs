using System.Collections.Immutable;
using System.Net;

namespace HaActors.Net.Model;

/// <summary>A backend's <c>discovery</c> block: a source of servers.</summary>
/// <param name="Type">The keyword in the configuration.</param>
/// <param name="Target">The path or DNS name to read.</param>
public abstract record DiscoverySettings(string Type, string Target)
{
    /// <summary>The time between lookups, 100 ms-1 h. A longer DNS TTL extends it.</summary>
    public TimeSpan Interval { get; init; } = TimeSpan.FromSeconds(1);
}

/// <summary>A file with one server per line, or a folder of such files.</summary>
public sealed record FileDiscovery(string Target) : DiscoverySettings("file", Target);

/// <summary>DNS SRV records (RFC 2782).</summary>
/// <param name="NameServers">Tried in order. Empty for those of /etc/resolv.conf.</param>
public sealed record SrvDiscovery(string Target, ImmutableArray<IPEndPoint> NameServers) : DiscoverySettings("srv", Target);

/// <summary>The labeled containers of each node's own Docker engine. Nodes share their lists.</summary>
public sealed record DockerDiscovery(string Target) : DiscoverySettings("docker", Target);

/// <summary>The same port on each member of the cluster, whether or not its node is running.</summary>
public sealed record NodeDiscovery(int Port) : DiscoverySettings(Keyword, $"port {Port} of the nodes")
{
    public const string Keyword = "nodes";
}
