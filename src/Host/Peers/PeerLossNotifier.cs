using System.Net;
using AkkaSetup = Akka.Actor.Setup.Setup;

namespace HaActors.Host.Peers;

/// <summary>
/// Reports a closed peer connection directly, which is faster than the notification through Akka's actors. <see cref="PeerTransport"/>
/// obtains this object from the actor system's setup.
/// </summary>
/// <param name="onLost">Receives the peer's address. Called on any thread; must not block.</param>
internal sealed class PeerLossNotifier(Action<IPAddress> onLost) : AkkaSetup
{
    public void Notify(IPAddress peer) => onLost(peer);
}
