using HaActors.Actors.Cluster;
using HaActors.Actors.Intent;

namespace HaActors.Actors.Gossip;

/// <summary>The dependencies of the gossip actor.</summary>
public sealed record GossipServices(RetainedClusterState Memory, IntentHolder Intent, ReportSources Sources, TimeProvider Time);
