namespace HaActors.Net.Traffic.Stats;

/// <summary>How the cache handled a request.</summary>
internal enum CacheResult : byte
{
    /// <summary>The request did not reach a cache.</summary>
    None,
    Hit,
    Miss,

    /// <summary>The stored response had expired, and the client received a new one.</summary>
    Expired,
    Revalidated,

    /// <summary>The request was not looked up.</summary>
    Bypass,
    StaleWhileRevalidate,
    StaleIfError,
    StaleIfDown,
}

/// <summary>The names of <see cref="CacheResult"/> in the log.</summary>
internal static class CacheResults
{
    private static readonly string[] Names =
        ["", "hit", "miss", "expired", "revalidated", "bypass", "stale-while-revalidate", "stale-if-error", "stale-if-down"];

    public static string GetName(this CacheResult result) => Names[(int)result];
}

/// <summary>What the cache has done with a request so far.</summary>
internal struct CacheRecord
{
    public CacheResult Result;

    public NotStoredReason NotStored;

    /// <summary>How often the request has waited for another one.</summary>
    public byte Waits;
}
