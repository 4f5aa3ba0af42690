using HaActors.Net.Native.Network;
using HaActors.Proxy.Frontends;
using HaActors.Proxy.Limits;

namespace HaActors.Proxy.Http;

/// <summary>
/// The client of a request that continues without it. Takes the request's counts of <c>track-src … active</c> from the session, so that a
/// client cannot escape its limit by leaving.
/// </summary>
internal sealed class FormerClient(Session session)
{
    private TrackedTables _tracked = session.TakeTrackedRequest();

    public SocketName Address { get; } = session.Source;

    public string Frontend { get; } = session.Frontend.Name;

    public void Untrack()
    {
        var address = Address;
        _tracked.Release(address.AddressBytes);
    }
}
