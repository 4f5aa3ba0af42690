using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using HaActors.Host.Worker.Replies;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Limits;
using HaActors.Proxy.Matching;
using HaActors.Proxy.Protocol;

namespace HaActors.Host.Worker;

/// <summary>The limits in the current worker. The node keeps their settings, and takes only names and numbers from the worker.</summary>
internal sealed class WorkerLimits(ControlThread control, Func<WorkerProcess?> current, OldWorkerLoad old) : ILimitRegistry
{
    /// <summary>Stops a worker that never ends the list of counts. It allows for three billion counts.</summary>
    public const int MaxPages = 100_000;

    private static readonly TimeSpan RefusalsTimeout = TimeSpan.FromSeconds(1);

    private volatile Dictionary<string, ImmutableArray<LimitSettings>> _settings = [];
    private ImmutableArray<LimitRefusals> _refusals = [];

    /// <summary>See <c>mask-addresses</c>.</summary>
    public AddressMask? Mask { get; set; }

    public bool HasLimits => _settings.Any(frontend => !frontend.Value.IsEmpty);

    public void SetSettings(IEnumerable<FrontendSettings> frontends) =>
        _settings = frontends.ToDictionary(frontend => frontend.Name, frontend => frontend.Limits);

    public async Task<ImmutableArray<LimitHit>> TakeHitsAsync(int max) =>
    [
        .. from hit in (await CallAsync(new WorkerRequest.TakeLimitHits(max))).Take(max)
           let limit = Find(hit.Name)
           where limit is not null && IsOneClient(hit.Network, limit.Key)
           select MaskedHits.Apply(new LimitHit(hit.Name.Frontend, limit, hit.Network, hit.Source, hit.Client), Mask),
    ];

    public async Task<ImmutableArray<LimitCountBatch>> TakeChangedCountsAsync() =>
        [.. await CallAsync(new WorkerRequest.TakeChangedCounts(), ReplyChecks.CheckCounts), .. old.TakeChangedCounts()];

    public async IAsyncEnumerable<LimitCountBatch> ReadCountsAsync()
    {
        var request = new WorkerRequest.ReadCounts(Random.Shared.NextInt64());
        for (var pages = 0; pages < MaxPages && await CallAsync(request, ReplyChecks.CheckCounts) is { IsEmpty: false } page; pages++)
        {
            foreach (var batch in page)
                yield return batch;
        }
    }

    public Task<bool> TryMergeCountsAsync(LimitCountBatch batch) =>
        control.RunAsync(() => current()?.CallOr(false, new WorkerRequest.MergeCounts(batch)) ?? false);

    public async Task<List<(string Frontend, LimitSettings Limit)>> SweepCountsAsync() =>
    [
        .. from name in (await CallAsync(new WorkerRequest.SweepCounts())).Distinct()
           let limit = Find(name)
           where limit is not null
           select (name.Frontend, limit),
    ];

    // The metrics need a reply, so a slow worker's previous numbers are repeated.
    public async Task<ImmutableArray<LimitInfo>> ReadLimitsAsync()
    {
        if (HasLimits && !control.Silence.IsCompleted)
        {
            var reading = control.RunAsync(() => _refusals = current()?.CallOr([], new WorkerRequest.ReadRefusals()) ?? []);
            await Task.WhenAny(reading, control.Silence, Task.Delay(RefusalsTimeout));
        }

        var refusals = _refusals.ToLookup(each => each.Name, each => each.Refused);
        return
        [
            .. from frontend in _settings.OrderBy(each => each.Key, StringComparer.Ordinal)
               from limit in frontend.Value
               select new LimitInfo(frontend.Key, limit, refusals[new LimitName(frontend.Key, limit.Name)].FirstOrDefault()),
        ];
    }

    // A hit can ban its network on all nodes, so it must not be wider than the limit's key allows.
    private static bool IsOneClient(IPNetwork? network, LimitKey key) => network is not { } client
        || client.PrefixLength >= (client.BaseAddress.AddressFamily == AddressFamily.InterNetwork ? key.Length4 : key.Length6);

    private LimitSettings? Find(LimitName name) =>
        _settings.GetValueOrDefault(name.Frontend, []).FirstOrDefault(limit => limit.Name == name.Limit);

    private async Task<ImmutableArray<T>> CallAsync<T>(WorkerRequest<ImmutableArray<T>> request, Action<ImmutableArray<T>>? check = null) =>
        HasLimits ? await control.RunAsync(() => current()?.CallOr([], request, check) ?? []) : [];
}
