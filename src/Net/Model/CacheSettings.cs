using System.Collections.Immutable;

namespace HaActors.Net.Model;

/// <summary>The response cache of a backend, a shared cache by RFC 9111. Each node has its own, in memory.</summary>
public sealed record CacheSettings
{
    /// <summary>The maximum size of all stored responses in bytes, 64 KiB-1024 GiB (HAProxy <c>total-max-size</c>).</summary>
    public long MaxSize { get; init; } = 64 << 20;

    /// <summary>The maximum size of one stored body in bytes, 1 KiB-1 GiB (HAProxy <c>max-object-size</c>).</summary>
    public int MaxObjectSize { get; init; } = 4 << 20;

    /// <summary>The longest time that a stored response counts as fresh, 1 s-365 d (HAProxy <c>max-age</c>).</summary>
    public TimeSpan MaxAge { get; init; } = TimeSpan.FromDays(1);

    /// <summary>The freshness lifetime of a response that states none, 0-365 d. With 0, such a response is not stored.</summary>
    public TimeSpan DefaultMaxAge { get; init; }

    /// <summary>How long after its expiry a response is served while no server responds, 0-365 d (RFC 9111 section 4.2.4).</summary>
    public TimeSpan StaleIfDown { get; init; } = TimeSpan.FromDays(1);

    /// <summary>The <c>stale-if-error</c> time of a response that states none, 0-365 d (RFC 5861 section 4).</summary>
    public TimeSpan StaleIfError { get; init; }

    /// <summary>How long a request waits for another one that fetches the same URL, 10 ms-1 h.</summary>
    public TimeSpan LockTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The names of cookies on which no response depends. A final * stands for any rest of a name.</summary>
    public ImmutableArray<string> IgnoredCookies { get; init; } = [];

    /// <summary>Likewise, the request headers that are named like keys or tokens, but identify no user.</summary>
    public ImmutableArray<string> IgnoredHeaders { get; init; } = [];
}
