using HaActors.Actors.Model;
using HaActors.Net.Status;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Actors.Serving;

/// <summary>Warns if a limit refuses most of a backend's visitors, because it sees only the address of their proxy.</summary>
internal sealed class ProxyProblems
{
    private const int MinPercent = 50;

    private Dictionary<string, (ExchangeCounters Read, FailureWindow Window)> _backends = [];

    /// <param name="now">Seconds.</param>
    public void Update(ServiceMap map, DataPlaneCounters counters, NodeProblems problems, long now)
    {
        _backends = counters.Backends.Where(read => read.Exchanges.ProxiedRefusals > 0 && map.FindBackend(read.Backend) is not null)
            .ToDictionary(read => read.Backend, read => (read.Exchanges, AddReading(read.Backend, read.Exchanges, now)));
        problems.Clear(ProblemKind.UntrustedProxy, backend => _backends.GetValueOrDefault(backend).Window?.IsExceeded != true);
        foreach (var backend in _backends.Where(each => each.Value.Window.IsExceeded).Select(each => each.Key))
        {
            var text = $"a limit refuses most requests to {map.TitleOf(backend)}. They name different clients in X-Forwarded-For, but "
                + "count as one. Find their address with haactors lb clients. If it is your proxy or CDN, add it to trusted-proxies.";
            problems.Raise(ProblemKind.UntrustedProxy, backend, text);
        }
    }

    private FailureWindow AddReading(string backend, ExchangeCounters read, long now)
    {
        if (!_backends.TryGetValue(backend, out var known) || read.Visits < known.Read.Visits)
            return new();
        known.Window.Add(read.Visits - known.Read.Visits, read.ProxiedRefusals - known.Read.ProxiedRefusals, MinPercent, now);
        return known.Window;
    }
}
