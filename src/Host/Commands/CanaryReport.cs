namespace HaActors.Host.Commands;

/// <summary>The last step of <c>server canary</c>, on all nodes. The property names are JSON keys.</summary>
/// <param name="Percent">The share of the new clients.</param>
/// <param name="Site">Where the canaries did worse; empty if they did not.</param>
/// <param name="WorstPath">A method and a path of that site; empty if none stands out.</param>
public sealed record CanaryReport(int Percent, string Site, string WorstPath, CanaryAttempts Reads, CanaryAttempts Writes);

/// <summary>The first attempts of the canaries and of the other servers, without those that got a status such as 404.</summary>
public sealed record CanaryAttempts(long Total, long Failed, long OthersTotal, long OthersFailed);
