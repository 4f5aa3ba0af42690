using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Limits;
using HaActors.Proxy.Protocol;

namespace HaActors.Host.Worker;

/// <summary>The limits in the current worker. The node keeps their settings, and takes only names and numbers from the worker.</summary>
internal sealed class WorkerLimits(ControlThread control, Func<WorkerProcess?> current, OldWorkerLoad old) : ILimitRegistry
{
    private readonly ConcurrentDictionary<string, ImmutableArray<LimitSettings>> _settings = [];
    private ImmutableArray<LimitRefusals> _refusals = [];

    public bool HasLimits => _settings.Any(frontend => !frontend.Value.IsEmpty);

    /// <summary>Reads all counts of a worker, page by page.</summary>
    /// <param name="call">Sends a request to the worker.</param>
    public static IEnumerable<LimitCountBatch> ReadCounts(Func<WorkerRequest.ReadCounts, ImmutableArray<LimitCountBatch>> call)
    {
        var request = new WorkerRequest.ReadCounts(Random.Shared.NextInt64());
        // The limit stops a worker that never ends the list. It allows for three billion counts.
        for (var pages = 0; pages < 100_000 && call(request) is { IsEmpty: false } page; pages++)
        {
            foreach (var batch in page)
                yield return batch;
        }
    }

    public void SetSettings(FrontendSettings frontend) => _settings[frontend.Name] = frontend.Limits;

    public ImmutableArray<LimitHit> TakeHits(int max) =>
    [
        .. from hit in Call(new WorkerRequest.TakeLimitHits(max)).Take(max)
           let limit = Find(hit.Name)
           where limit is not null && IsOneClient(hit.Network, limit.Key)
           select new LimitHit(hit.Name.Frontend, limit, hit.Network, hit.Source),
    ];

    public IEnumerable<LimitCountBatch> TakeChangedCounts() =>
        [.. Call(new WorkerRequest.TakeChangedCounts(), ReplyChecks.CheckCounts), .. old.TakeChangedCounts()];

    public IEnumerable<LimitCountBatch> ReadCounts() => HasLimits
        ? ReadCounts(request => control.Run(() => current()?.CallOr([], request, ReplyChecks.CheckCounts) ?? []))
        : [];

    public bool TryMergeCounts(LimitCountBatch batch) =>
        control.Run(() => current()?.CallOr(false, new WorkerRequest.MergeCounts(batch)) ?? false);

    public List<(string Frontend, LimitSettings Limit)> SweepCounts() =>
    [
        .. from name in Call(new WorkerRequest.SweepCounts()).Distinct()
           let limit = Find(name)
           where limit is not null
           select (name.Frontend, limit),
    ];

    public ImmutableArray<LimitInfo> ReadLimits()
    {
        // The counters must not drop to 0 while a worker is silent.
        var read = HasLimits
            ? control.Query(() => _refusals = current()?.CallOr([], new WorkerRequest.ReadRefusals()) ?? [], _refusals)
            : [];
        var refusals = read.ToLookup(each => each.Name, each => each.Refused);
        return
        [
            .. from frontend in _settings.OrderBy(each => each.Key, StringComparer.Ordinal)
               from limit in frontend.Value
               select new LimitInfo(frontend.Key, limit, refusals[new LimitName(frontend.Key, limit.Name)].FirstOrDefault()),
        ];
    }

    public void RetainFrontends(IEnumerable<string> frontends) => control.Run(() =>
    {
        ImmutableArray<string> names = [.. frontends];
        foreach (var gone in _settings.Keys.Except(names))
            _settings.TryRemove(gone, out _);
        current()?.Send(new WorkerRequest.RetainLimits(names));
    });

    // A hit can ban its network on all nodes, so it must not be wider than the limit's key allows.
    private static bool IsOneClient(IPNetwork? network, LimitKey key) => network is not { } client
        || client.PrefixLength >= (client.BaseAddress.AddressFamily == AddressFamily.InterNetwork ? key.Length4 : key.Length6);

    private LimitSettings? Find(LimitName name) =>
        _settings.GetValueOrDefault(name.Frontend, []).FirstOrDefault(limit => limit.Name == name.Limit);

    private ImmutableArray<T> Call<T>(WorkerRequest<ImmutableArray<T>> request, Action<ImmutableArray<T>>? check = null) =>
        HasLimits ? control.Query(() => current()?.CallOr([], request, check) ?? [], [], request.TakenData) : [];
}
