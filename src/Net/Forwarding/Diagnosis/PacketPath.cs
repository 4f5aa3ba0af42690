using System.Net;

namespace HaActors.Net.Forwarding.Diagnosis;

/// <summary>The path that the first packet of a translated connection takes through this machine.</summary>
/// <param name="Inputs">The interfaces on which clients arrive.</param>
/// <param name="Port">The server's port.</param>
internal sealed record PacketPath(bool IsV4, IReadOnlySet<string> Inputs, int Port)
{
    /// <summary>The interface that leads to the server. Null if the server's address is not known or has no route.</summary>
    public string? Output { get; init; }

    /// <summary>The server, or the gateway to it.</summary>
    public IPAddress? NextHop { get; init; }

    /// <summary>The netfilter hook that the packet passes: input for a server on this machine, otherwise forward.</summary>
    public string Hook => Output == "lo" ? "input" : "forward";
}
