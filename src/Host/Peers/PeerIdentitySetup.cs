using HaActors.Config.Credentials;
using AkkaSetup = Akka.Actor.Setup.Setup;

namespace HaActors.Host.Peers;

/// <summary>Passes this node's identity to <see cref="PeerTransport"/>, which Akka creates.</summary>
internal sealed class PeerIdentitySetup(PeerIdentity identity) : AkkaSetup
{
    public PeerIdentity Identity => identity;
}
