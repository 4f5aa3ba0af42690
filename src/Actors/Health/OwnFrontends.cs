using System.Net;
using HaActors.Net.Model;

namespace HaActors.Actors.Health;

/// <summary>
/// Recognizes checks of a frontend of this node, as in a chain of a TCP and an HTTP frontend. Their first probe can run before the frontend
/// listens. It is retried instead of delayed, because in a reload the frontends may be waiting for the first checks.
/// </summary>
internal sealed class OwnFrontends(NodeConfiguration settings)
{
    public const int MaxRetries = 20;

    public static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);

    private readonly ILookup<int, IPEndPoint> _binds =
        settings.Frontends.Where(frontend => !frontend.Disabled).SelectMany(frontend => frontend.Binds).ToLookup(bind => bind.Port);

    public bool Contains(ServerSettings target) =>
        _binds.Contains(target.Port)
        && IPAddress.TryParse(target.Host == "localhost" ? "127.0.0.1" : target.Host, out var address)
        && _binds[target.Port].Any(bind => bind.IsOnAllAddresses() ? IsLocal(address) : bind.Address.Equals(address));

    private bool IsLocal(IPAddress address) => IPAddress.IsLoopback(address) || address.Equals(settings.Node.Address);
}
