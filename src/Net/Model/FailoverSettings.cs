namespace HaActors.Net.Model;

/// <summary>The parts of <c>server-failover</c> that the operator's own retry settings leave in effect.</summary>
/// <param name="RetriesConnections">A request tries the other servers and the backups, and is held while none accepts it.</param>
/// <param name="RepeatsRequests">A safe request that a server has failed gets a second attempt.</param>
public sealed record FailoverSettings(bool RetriesConnections, bool RepeatsRequests);
