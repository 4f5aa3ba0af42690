using HaActors.Actors.Cluster;
using HaActors.Net.Redundancy;
using HaActors.Net.Relay;
using HaActors.Net.Status;

namespace HaActors.Actors.Vip.Network;

/// <summary>The dependencies of the network actor.</summary>
public sealed record NetworkServices(
    IRedundancyEngine Engine, ConnectionRelay Relay, OutsideNodes Outside, NodeProblems Problems, TimeProvider Time);
