using System.Net;
using HaActors.Net.Steering.Flows;

namespace HaActors.Net.Forwarding;

/// <summary>A pair of a frontend with direct routing and one of its servers, with the names of its nftables objects.</summary>
internal sealed record DirectTarget(string Frontend, string Backend, string Server, IPAddress Address)
{
    private readonly string _id = TableUpdate.DeriveId($"{Frontend} {Backend} {Server} {Address}");

    /// <summary>The set of TCP connections that the client has not closed.</summary>
    public string OpenSet => $"{DirectFlows.OpenPrefix}{_id}";

    /// <summary>The set of TCP connections after the client's FIN or RST. The server may still be sending.</summary>
    public string ClosingSet => $"closing_{_id}";

    public string UdpSet => $"udp_{_id}";

    /// <summary>Counts new connections and UDP flows.</summary>
    public string Counter => $"total_{_id}";
}
