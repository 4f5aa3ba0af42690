namespace HaActors.Host.Admin.Management;

/// <summary>An authorized request of <c>haactors upgrade</c>.</summary>
/// <param name="Program">See <see cref="PbmProtocol.UpgradeNode.Program"/>.</param>
/// <param name="Client">The descriptor of the connection, on which the next program sends the result.</param>
/// <param name="ReportAsync">Sends a line of progress. Throws if the client has left.</param>
internal sealed record UpgradeCall(string[] Program, int Client, Func<string, Task> ReportAsync)
{
    /// <summary>The release that the program must be; null for any.</summary>
    public string? Release { get; init; }

    /// <summary>True to upgrade all members to <see cref="Release"/>.</summary>
    public bool IsForCluster { get; init; }

    /// <summary>For a cluster: true to stop after the trials.</summary>
    public bool IsDryRun { get; init; }

    /// <summary>Identifies the request if a peer has sent it.</summary>
    public Guid Attempt { get; init; }
}
