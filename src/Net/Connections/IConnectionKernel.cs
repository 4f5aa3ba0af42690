using HaActors.Net.Wire;

namespace HaActors.Net.Connections;

/// <summary>The kernel operations of <see cref="ConnectionReplication"/>.</summary>
internal interface IConnectionKernel
{
    /// <summary>The addresses of all interfaces but the loopback interface. A VIP is among them only on its owner.</summary>
    IReadOnlySet<WireAddress> ReadOwnedAddresses();

    /// <summary>The open connections that end at a local socket. Returns the same list if it did not have to ask the kernel.</summary>
    IReadOnlyList<ClientConnection> ListSockets();

    /// <summary>The sockets in the state TIME_WAIT. <see cref="ListSockets"/> has to visit them too.</summary>
    int CountClosedSockets();

    /// <summary>The open connections whose destination conntrack translates.</summary>
    IReadOnlyList<ClientConnection> ListTranslated();

    /// <summary>Creates conntrack entries. Each replaces any entry with the same client and VIP endpoints.</summary>
    void Insert(IReadOnlyList<ClientConnection> connections);

    void Delete(IReadOnlyList<ClientConnection> connections);

    /// <summary>Makes each client send a segment, which is reset if no node recognizes it. A live connection is not affected.</summary>
    void Tickle(IEnumerable<ClientConnection> connections);
}
