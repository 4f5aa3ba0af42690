namespace HaActors.Net.Traffic.Stats;

/// <summary>Why the cache did not store a response.</summary>
public enum NotStoredReason : byte
{
    /// <summary>Nothing prevented it. Never counted.</summary>
    None,

    /// <summary>The method is not GET.</summary>
    Method,

    /// <summary>The request has <c>no-store</c>, a body, an upgrade or a precondition that only a server can evaluate.</summary>
    Request,

    /// <summary>The request was authenticated, and the response does not explicitly allow sharing (RFC 9111 section 3.5).</summary>
    Authenticated,

    /// <summary>The response has <c>no-store</c>.</summary>
    NoStore,

    /// <summary>The response has <c>private</c>.</summary>
    Private,

    /// <summary>The response sets a cookie.</summary>
    SetCookie,

    /// <summary>The response has <c>Vary: *</c>, or varies by a header that differs for every request.</summary>
    Vary,

    /// <summary>The status cannot be stored, such as 206 or 304.</summary>
    Status,

    /// <summary>The response states no freshness lifetime, or has expired and cannot be revalidated.</summary>
    NoFreshness,

    /// <summary>The response exceeds the maximum object size.</summary>
    TooLarge,

    /// <summary>The cache or the memory budget has no room.</summary>
    Memory,

    /// <summary>The transfer was aborted, or the end of the body cannot be told from an abort.</summary>
    Incomplete,

    /// <summary>The URL was purged or invalidated while the response was in flight.</summary>
    Purged,
}

/// <summary>The names of <see cref="NotStoredReason"/> in Cache-Status, the log and metrics.</summary>
public static class NotStoredReasons
{
    private static readonly string[] Names =
    [
        "", "method", "request", "authenticated", "no-store", "private", "set-cookie", "vary", "status", "no-freshness", "too-large",
        "memory", "incomplete", "purged",
    ];

    public static string GetName(this NotStoredReason reason) => Names[(int)reason];
}
