using System.Net;
using System.Net.Sockets;
using HaActors.Net.Forwarding.Diagnosis;
using HaActors.Net.Native;

namespace HaActors.Net.Forwarding;

/// <summary>
/// Keeps the machine from becoming a router where <see cref="InterfaceForwarding"/> has enabled forwarding. Only the connections of the
/// frontends pass, and those that their servers open. Nothing is filtered while <c>ip_forward</c> is 1. Used by one thread.
/// </summary>
internal sealed class ForwardFilter(InterfaceForwarding interfaces, ForwardingState state)
{
    /// <summary>The counter of the new connections that were dropped.</summary>
    public const string Counter = "other_traffic";

    private const string Table = $"inet {ForwardScript.Table}";

    private const int RebuildInterval = 2000;   // ms; follows routes and interfaces

    private bool _isRouter;
    private long _nextBuild;                    // a value of Environment.TickCount64

    /// <summary>The result of the last <see cref="Build"/>. It replaces the filter in the table of <see cref="ForwardScript"/>.</summary>
    public string Script { get; private set; } = "";

    public void Clear() => Script = "";

    /// <summary>Builds the script if <c>ip_forward</c> has changed, or the last one is old. Returns true if it has done so.</summary>
    public bool TryRefresh()
    {
        try
        {
            return (Environment.TickCount64 >= _nextBuild || _isRouter != InterfaceForwarding.IsOnGlobally) && Build() is null;
        }
        catch (IOException)
        {
            return false;
        }
    }

    /// <summary>Keeps the previous rules if the machine's settings cannot be read, for example without a free descriptor.</summary>
    /// <returns>Null on success, otherwise the error.</returns>
    public string? Build()
    {
        try
        {
            var isRouter = InterfaceForwarding.IsOnGlobally;
            var rules = isRouter ? [] : ListRules();
            Script = $"add counter {Table} {Counter}\n"
                + $"add chain {Table} router {{ type filter hook forward priority 0; policy accept; }}\nflush chain {Table} router\n"
                + string.Concat(rules.Select(rule => $"add rule {Table} router {rule}\n"));
            _isRouter = isRouter;
            _nextBuild = Environment.TickCount64 + RebuildInterval;
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or LinuxException)
        {
            return e.Message;
        }
    }

    private IEnumerable<string> ListRules()
    {
        using var topology = new Topology();
        yield return "ct state established,related accept";
        yield return "meta nfproto != ipv4 accept";
        foreach (var match in state.All.SelectMany(ForwardMatch.ForFrontend).Where(match => match.IsV4))
        {
            yield return $"ct status dnat {match.AfterNat} accept";
            // Clients send to this node for a moment after the VIP has moved.
            if (match.Address is not null)
                yield return $"{match.BeforeNat} accept";
        }

        // With the interface, a host on another network cannot pass by forging a server's address.
        var servers = ListServers().SelectMany(topology.ListInterfacesTo, (server, name) => (Server: server, Interface: name));
        foreach (var group in servers.GroupBy(each => each.Interface, each => each.Server))
            yield return $"iifname \"{group.Key}\" ip saddr {{ {string.Join(", ", group)} }} accept";
        foreach (var name in interfaces.ListEnabledByOthers())
            yield return $"iifname \"{name}\" accept";
        // With br_netfilter, this hook also sees the frames that a bridge switches. Only routed ones are sent to this machine.
        foreach (var bridge in topology.ListBridges())
            yield return $"iifname \"{bridge.Key}\" oifname \"{bridge.Key}\" ether daddr != {{ {string.Join(", ", bridge)} }} accept";
        yield return $"ct state new counter name {Counter}";
        yield return "drop";
    }

    /// <summary>The servers of the proxy need this node as their gateway only if they see the clients' addresses.</summary>
    private IEnumerable<IPAddress> ListServers()
    {
        var backends = state.All.Select(frontend => frontend.Backend).ToHashSet();
        return state.Pools.Values.Where(pool => backends.Contains(pool.Name) || pool.Balancing.SourceClient)
            .SelectMany(ServerEndpoints.List, (_, server) => server.Endpoint.Address)
            .Where(address => address.AddressFamily == AddressFamily.InterNetwork).Distinct();
    }
}
