using HaActors.Actors.Cluster;
using HaActors.Actors.Model;

namespace HaActors.Actors.Vip.Ownership;

/// <summary>This node's part in the election of one VIP. The VIP supervisor sends it to the VIP's actor whenever it changes.</summary>
/// <param name="BackupPriority">The priority of the node's rank. Unused if the node is not ranked.</param>
/// <param name="Cause">The plan or fallback ranking that the assignment is derived from, as text.</param>
internal sealed record Assignment(VipRole Role, byte BackupPriority, string Cause) : INodeMessage
{
    public Connectivity Connectivity { get; init; }

    public Tenure Tenure { get; init; }

    /// <summary>True if the last known plan ranks this node first, even if the node does not follow that plan now.</summary>
    public bool IsPlannedOwner { get; init; }

    /// <summary>True if this node owned the VIP before its half of the cluster lost the other half.</summary>
    public bool IsIncumbent { get; init; }

    /// <summary>For <see cref="VipRole.First"/>: the node or router that is reported to own the VIP. Null if there is none.</summary>
    public string? Owner { get; init; }

    /// <summary>True if the node preempts once despite <c>preempt = false</c>, because the owner must release the VIP.</summary>
    public bool IsForcedMove { get; init; }

    /// <summary>Compares everything but the cause.</summary>
    public bool IsEquivalentTo(Assignment? other) => other is not null && other with { Cause = Cause } == this;
}

internal enum VipRole
{
    /// <summary>The node stays out of the election.</summary>
    Excluded,

    /// <summary>The plan ranks only other nodes. The node leaves the election as soon as it is not the owner.</summary>
    Unranked,

    /// <summary>The node follows no plan, or it is alone and unfit.</summary>
    Fallback,

    /// <summary>The plan ranks the node, but not first.</summary>
    Successor,

    /// <summary>The plan ranks the node first, but the node leaves the VIP with its current owner for now.</summary>
    Waiting,

    /// <summary>The plan ranks the node first.</summary>
    First,
}

/// <summary>How long an owner outranks the backups.</summary>
internal enum Tenure
{
    /// <summary>Until a planned move.</summary>
    UntilMoved,

    /// <summary>Until a planned move or the handover timeout.</summary>
    UntilTimeout,

    /// <summary>Not at all: the owner keeps its backup priority.</summary>
    None,
}
