namespace HaActors.Host.Admin.Management;

/// <summary>An authorized request of <c>haactors upgrade</c>.</summary>
/// <param name="Program">See <see cref="PbmProtocol.UpgradeNode.Program"/>.</param>
/// <param name="Client">The descriptor of the connection, on which the next program sends the result.</param>
/// <param name="ReportAsync">Sends a line of progress. Throws if the client has left.</param>
internal sealed record UpgradeCall(string[] Program, int Client, Func<string, Task> ReportAsync);
