namespace HaActors.Host.Rollout;

/// <summary>This node's side of <c>haactors upgrade --all</c>.</summary>
internal interface IUpgradeAgent
{
    /// <summary>True while this node is being upgraded, or coordinates an upgrade of the cluster.</summary>
    bool IsBusy { get; }

    Task<UpgradeState> HandleAsync(UpgradeRequest request);
}

/// <summary>
/// A step of <c>haactors upgrade --all</c>. It names a release and never a path, so that a peer cannot choose the program. The node
/// responds immediately, and the sender polls for the result, which may come from the next program.
/// </summary>
internal abstract record UpgradeRequest : RolloutRequest
{
    /// <summary>Requests only the node's state.</summary>
    public sealed record Inspect : UpgradeRequest;

    /// <summary>Tests the installed program.</summary>
    public sealed record Try(Guid Attempt, string Release) : UpgradeRequest;

    /// <summary>Upgrades the node to the installed program.</summary>
    public sealed record Run(Guid Attempt, string Release) : UpgradeRequest;

    /// <summary>Requests the result of the last attempt.</summary>
    public sealed record GetResult : UpgradeRequest;
}

/// <summary>The response to an <see cref="UpgradeRequest"/>. Property names are JSON keys.</summary>
internal sealed record UpgradeState
{
    /// <summary>The attempt that is running, or has ended last.</summary>
    public Guid Attempt { get; init; }

    public bool IsBusy { get; init; }

    /// <summary>Null unless the attempt has failed.</summary>
    public string? Failure { get; init; }

    /// <summary>After a trial: true if the node already runs the installed program and libraries.</summary>
    public bool IsCurrent { get; init; }

    /// <summary>For <see cref="UpgradeRequest.Inspect"/>: the number of VIPs that an upgrade would move.</summary>
    public int Vips { get; init; }

    /// <summary>For <see cref="UpgradeRequest.Inspect"/>: the addresses, frontends and backends that do not work.</summary>
    public string[] Unserved { get; init; } = [];
}
