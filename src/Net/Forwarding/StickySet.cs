using System.Net.Sockets;
using HaActors.Net.Model;

namespace HaActors.Net.Forwarding;

/// <summary>
/// The nftables set of the client addresses that stick to one server. The set is deleted when the server becomes unusable, so its clients
/// get a new server and stay there.
/// </summary>
internal sealed class StickySet
{
    private readonly StickSettings _stick;
    private readonly string _name;
    private readonly bool _isV4;

    private StickySet(string backend, PoolServer server, StickSettings stick)
    {
        (_stick, _isV4) = (stick, server.Endpoint.AddressFamily == AddressFamily.InterNetwork);
        // The name includes the size, because an existing set cannot be resized.
        _name = $"clients_{TableUpdate.DeriveId($"{backend} {server.Name} {server.Endpoint} {stick.Size}")}";
    }

    /// <summary>The text after "add set FAMILY TABLE".</summary>
    public string Declaration => $"{_name} {{ type {(_isV4 ? "ipv4_addr" : "ipv6_addr")}; flags dynamic,timeout; size {_stick.Size}; }}";

    /// <summary>The command that forgets all clients.</summary>
    /// <param name="table">The family and the name of the table.</param>
    public string Flush(string table) => $"flush set {table} {_name}\n";

    /// <summary>Matches the packets of the server's clients.</summary>
    public string Match => $"{Client} @{_name}";

    /// <summary>
    /// Adds the client or restarts its lifetime. This statement needs its own rule, because nftables skips the rest of a rule if the set is
    /// full.
    /// </summary>
    public string Update => $"update @{_name} {{ {Client} timeout {(long)Math.Ceiling(_stick.Expire.TotalSeconds)}s }}";

    private string Client => _isV4 ? "ip saddr" : "ip6 saddr";

    /// <summary>Null if the backend has no stick table, or the server is a backup that is no longer needed.</summary>
    public static StickySet? Of(ServerPool pool, PoolServer server) =>
        pool.Balancing.Stick is { } stick && (!server.Backup || pool.Servers.Contains(server))
            ? new StickySet(pool.Name, server, stick)
            : null;
}
