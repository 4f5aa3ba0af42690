using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.SBR;

namespace HaActors.Actors.Cluster;

/// <summary>
/// Decides which nodes continue after a network partition. With three or more members the larger partition survives, as decided by Akka's
/// split brain resolver (<c>akka.cluster.split-brain-resolver</c>). With two members each continues alone: neither can know whether the
/// other has failed, and a node whose only peer has failed must keep its cluster running. Configured in
/// <c>akka.cluster.downing-provider-class</c>.
/// </summary>
public sealed class Downing(ActorSystem system, Akka.Cluster.Cluster cluster) : IDowningProvider
{
    private readonly SplitBrainResolverProvider _resolver = new(system, cluster);
    private readonly TimeSpan _stableAfter = new SplitBrainResolverSettings(system.Settings.Config).DowningStableAfter;

    public TimeSpan DownRemovalMargin => _resolver.DownRemovalMargin;

    public Props DowningActorProps => DowningActor.Props(_resolver, _stableAfter);
}
