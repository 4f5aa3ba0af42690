using System.Collections.Immutable;

namespace HaActors.Actors.Model;

/// <summary>One node's failed requests with the same status, cause and server. Replicated; only that node updates it.</summary>
/// <param name="Latest">The latest failures, newest first. Never empty.</param>
public sealed record FailureGroup(string Node, FailureKey Key, string Reason, long Count, ImmutableArray<FailedRequest> Latest)
{
    /// <summary>The reason without a message about one request, which can have its path. Null from release 0.13.</summary>
    public string? PublicReason { get; init; }

    /// <summary>Returns the group without the requests and messages that the audience may not see.</summary>
    public FailureGroup For(Audience audience) => audience == Audience.Operator ? this : this with
    {
        Reason = PublicReason is { Length: > 0 } ? PublicReason : $"Only operators see the details ({Key.Cause}).",
        Latest = [.. Latest.Select(request => request with { Id = "", Request = "" })],
    };
}

/// <summary>Identifies a <see cref="FailureGroup"/> within a node.</summary>
/// <param name="Status">The HTTP status, or 0 if there was no response.</param>
public sealed record FailureKey(string Frontend, string Backend, string Server, int Status, string Cause);

/// <summary>A failed request with its ID, method and path. Both texts are empty in mode tcp.</summary>
public sealed record FailedRequest(long UnixMs, string Id, string Request)
{
    /// <summary>With <c>keep-port</c>, the server's port; otherwise 0.</summary>
    public int KeptPort { get; init; }
}
