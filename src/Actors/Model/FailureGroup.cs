using System.Collections.Immutable;

namespace HaActors.Actors.Model;

/// <summary>One node's failed requests with the same status, cause and server. Replicated; only that node updates it.</summary>
/// <param name="Latest">The latest failures, newest first. Never empty.</param>
public sealed record FailureGroup(string Node, FailureKey Key, string Reason, long Count, ImmutableArray<FailedRequest> Latest);

/// <summary>Identifies a <see cref="FailureGroup"/> within a node.</summary>
/// <param name="Status">The HTTP status, or 0 if there was no response.</param>
public sealed record FailureKey(string Frontend, string Backend, string Server, int Status, string Cause);

/// <summary>A failed request with its ID, method and path. Both texts are empty in mode tcp.</summary>
public sealed record FailedRequest(long UnixMs, string Id, string Request)
{
    /// <summary>With <c>keep-port</c>, the server's port; otherwise 0.</summary>
    public int KeptPort { get; init; }
}
