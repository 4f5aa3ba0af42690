using HaActors.Actors.Cluster;
using HaActors.Actors.Vip.Handover;
using HaActors.Actors.Vip.Network;
using HaActors.Actors.Vip.Spread;
using HaActors.Net.Health.Programs;

namespace HaActors.Actors.Vip;

/// <summary>The dependencies of the VIP supervisor, including those of its network, handover and spread actors.</summary>
public sealed record VipServices(
    NetworkServices Network,
    RetainedClusterState Memory,
    OutsideNodes Outside,
    VipNotifier VipPrograms,
    NotifyQueues Notify,
    TimeProvider Time,
    HandoverServices Moving,
    SpreadServices Spreading);
