using System.Net;
using AkkaSetup = Akka.Actor.Setup.Setup;

namespace HaActors.Host.Peers;

/// <summary>
/// Reports a closed peer connection before any actor learns of it. <see cref="PeerTransport"/> reads it from the actor system's setup.
/// </summary>
/// <param name="onLost">Receives the peer's address. Called on any thread; must not block.</param>
internal sealed class PeerLossNotifier(Action<IPAddress> onLost) : AkkaSetup
{
    public void Notify(IPAddress peer) => onLost(peer);
}
