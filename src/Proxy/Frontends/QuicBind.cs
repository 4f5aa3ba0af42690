using System.Net;
using HaActors.Net.Model;
using HaActors.Net.Wire;

namespace HaActors.Proxy.Frontends;

/// <summary>A TCP bind whose datagrams a <see cref="QuicSocket"/> receives. A wildcard socket can have several.</summary>
/// <param name="Frontend">Null if the bind's frontend has no HTTP/3.</param>
internal sealed record QuicBind(IPEndPoint Endpoint, LoopFrontend? Frontend)
{
    private readonly WireAddress _address = WireAddress.From(Endpoint.Address);
    private readonly bool _isWildcard = Endpoint.IsOnAllAddresses();

    public bool HasAddress(WireAddress local) => _isWildcard ? local.IsV4 == _address.IsV4 : local == _address;
}
