using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Content;

namespace HaActors.Proxy.Cache;

/// <summary>One variant of a URL. Shared by all loops; a revalidation replaces it with another instance that has the same body.</summary>
/// <param name="head">See <see cref="StoredHead"/>.</param>
/// <param name="receivedAt">The loop time at which the head arrived.</param>
internal sealed class StoredResponse(byte[] head, ResponsePolicy policy, StoredBody body, long receivedAt)
{
    // The objects, arrays and table entries around the bytes.
    private const int Bookkeeping = 640;

    private readonly ResponsePolicy _policy = policy;
    private volatile bool _isPurged;
    private volatile CacheResult _lastFailure;
    private volatile bool _isSlow;

    public byte[] Head => head;

    public ReadOnlySpan<byte> Lines => StoredHead.LinesOf(head);

    public ref readonly ResponsePolicy Policy => ref _policy;

    public StoredBody Body => body;

    /// <summary>See <see cref="CacheRequest.Url"/>.</summary>
    public byte[] Url { get; init; } = [];

    /// <summary>See <see cref="StoredHead.ReadVary"/>.</summary>
    public byte[] Vary { get; init; } = [];

    /// <summary>See <see cref="CacheRequest.WriteSelector"/>.</summary>
    public byte[] Selector { get; init; } = [];

    public int SizeWithoutBody => Bookkeeping + head.Length + Url.Length + Vary.Length + Selector.Length;

    public long Size => SizeWithoutBody + body.Length;

    /// <summary>The node in the cache's eviction order.</summary>
    public LinkedListNode<StoredResponse> Node => field ??= new LinkedListNode<StoredResponse>(this);

    /// <summary>True if the response was served since the eviction last passed it. A lost update is harmless.</summary>
    public bool WasUsed { get; set; }

    /// <summary>True if a request that found the response before a purge must not revive it.</summary>
    public bool IsPurged { get => _isPurged; set => _isPurged = value; }

    /// <summary>How the last attempt to refresh the response failed, as a reason to serve it stale; None if none has failed.</summary>
    public CacheResult LastFailure { get => _lastFailure; set => _lastFailure = value; }

    /// <summary>True from a refresh that a client has waited for in vain, until a server responds for this URL.</summary>
    public bool IsSlow { get => _isSlow; set => _isSlow = value; }

    /// <summary>Returns the age in milliseconds. The Date header is not used, so the server's clock may be wrong.</summary>
    public long GetAge(long now) => _policy.InitialAge + Math.Max(0, now - receivedAt);

    /// <summary>Returns the milliseconds until the response expires. It is stale if the result is not positive.</summary>
    public long GetTimeToLive(long now, CacheSettings settings) => _policy.GetFreshTime(settings) - Math.Max(0, now - receivedAt);

    public bool MayServeStale(CacheResult reason, long now, CacheSettings settings) =>
        reason != CacheResult.None && !IsPurged && GetTimeToLive(now, settings) + _policy.GetStaleTime(reason, settings) > 0;
}
