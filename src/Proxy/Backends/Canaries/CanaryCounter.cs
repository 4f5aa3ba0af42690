using System.Collections.Immutable;
using System.Text;
using HaActors.Net.Common;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Canaries;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Backends.Failover;

namespace HaActors.Proxy.Backends.Canaries;

/// <summary>
/// Counts the first attempts of one backend during one step of a canary. All loops share it without a lock. It allocates only for the
/// first request of each class, of which it keeps a limited number.
/// </summary>
internal sealed class CanaryCounter(string backend, CanaryShare step)
{
    private const int MaxClasses = 1024;
    private const int MaxProbes = 8;

    private readonly long _id = Random.Shared.NextInt64();
    private readonly Tally _reads = new(LatencyBuckets.Count);
    private readonly Tally _writes = new(LatencyBuckets.Count);
    private readonly RequestClass?[] _classes = new RequestClass?[MaxClasses];
    private volatile bool _hasCanaryResponded;
    private volatile bool _isHalted;

    public CanaryShare Step => step;

    public ServerRecord[] Canaries { get; set; } = [];

    /// <summary>True once the canaries have clearly failed. A busy site must not wait for the command to notice that.</summary>
    public bool IsHalted => _isHalted;

    /// <param name="path">The method and the path.</param>
    /// <param name="milliseconds">The time until the response began.</param>
    public void Count(in CountedRequest request, ReadOnlySpan<byte> path, bool isCanary, AttemptResult result, long milliseconds)
    {
        // A canary that has only just been started may not listen yet.
        if (isCanary && !_hasCanaryResponded)
        {
            if (result == AttemptResult.NotConnected)
                return;
            _hasCanaryResponded = true;
        }

        // Scanners must not fill the table.
        var known = Find(request.Class, path, mayAdd: result != AttemptResult.Rejected);

        // Chance spreads the other requests evenly. A sticky client may be the only one that asks for a broken URL, or that is rejected.
        if (request.IsSticky && result == AttemptResult.Rejected)
            return;
        known?.Tally.Add(isCanary, result, milliseconds);
        if (request.IsSticky && known?.Tally.WorksOnOthers != true)
            return;

        var kind = request.IsWrite ? _writes : _reads;
        kind.Add(isCanary, result, milliseconds);
        if (isCanary && result >= AttemptResult.Failed && kind.Failures.Evidence >= BadShares.Proof)
            _isHalted = true;
    }

    public CanaryCounts Read()
    {
        var paths = _classes.OfType<RequestClass>().Select(each => each.Read()).Where(each => each.Rejections.Total > 0).ToList();
        ImmutableArray<PathCounts> worst =
        [
            .. paths.OrderByDescending(each => each.Failures.Evidence).Take(2)
                .Union(paths.OrderByDescending(each => each.Rejections.Evidence).Take(1))
                .Union(paths.OrderByDescending(each => each.ExtraMilliseconds).Take(1)),
        ];
        return new CanaryCounts(backend, _id, _reads.Read(), _writes.Read(), worst)
        {
            IsSuspect = Array.Exists(Canaries, server => server.Fault == ServerFault.Errors),
            IsHalted = _isHalted,
        };
    }

    private RequestClass? Find(uint tag, ReadOnlySpan<byte> path, bool mayAdd)
    {
        for (var probe = 0u; probe < MaxProbes; probe++)
        {
            ref var slot = ref _classes[(tag + probe) % MaxClasses];
            if (slot is null && mayAdd)
                Interlocked.CompareExchange(ref slot, new RequestClass(tag, PrintableText.From(Encoding.UTF8.GetString(path))), null);
            if (slot is null || slot.Tag == tag)
                return slot;
        }

        return null;
    }

    private sealed record RequestClass(uint Tag, string Path)
    {
        public Tally Tally { get; } = new(buckets: 0);

        public PathCounts Read() => new(Tag, Path, Tally.Failures, Tally.Rejections, Tally.ExtraMilliseconds);
    }
}

/// <summary>What <see cref="CanaryCounter"/> needs to know about a request.</summary>
/// <param name="Class">See <see cref="RequestClasses.Classify"/>.</param>
/// <param name="IsSticky">True if persistence or a hash has selected the server.</param>
internal readonly record struct CountedRequest(uint Class, bool IsWrite, bool IsSticky);

/// <summary>How an attempt has ended.</summary>
internal enum AttemptResult
{
    Good,

    /// <summary>With an error status that concerns the request, such as 404.</summary>
    Rejected,

    Failed,

    NotConnected,
}
