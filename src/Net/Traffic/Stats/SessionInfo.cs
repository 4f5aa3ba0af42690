using System.Net;

namespace HaActors.Net.Traffic.Stats;

/// <summary>Selects sessions. A null field matches any value.</summary>
/// <param name="Id">See <see cref="SessionInfo.Id"/>.</param>
/// <param name="Server">A server of <paramref name="Backend"/>, or of any backend if that is null.</param>
public sealed record SessionFilter(long? Id = null, string? Frontend = null, string? Backend = null, string? Server = null)
{
    /// <summary>True to skip the sessions that began with <c>balance = user</c>. A worker that ignores this property has none.</summary>
    public bool? SkipsRoutedByUser { get; init; }
}

/// <summary>One open session.</summary>
/// <param name="Id">Unique in the process.</param>
/// <param name="Server">Empty if the session has no server yet.</param>
/// <param name="BytesIn">From the client.</param>
public sealed record SessionInfo(
    long Id,
    IPEndPoint Client,
    string Frontend,
    string Backend,
    string Server,
    SessionPhase Phase,
    TimeSpan Age,
    long BytesIn,
    long BytesOut)
{
    /// <summary>True for a request that still holds a server's slot after its client has left.</summary>
    public bool IsAbandoned { get; init; }

    /// <summary>The mail user whose login the server has accepted, escaped as in the access log; otherwise null.</summary>
    public string? User { get; init; }
}
