using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;
using Sample = HaActors.Host.Commands.Metrics.PrometheusText.Sample;

namespace HaActors.Host.Commands.Metrics;

/// <summary>Exports each counter of this node's proxy whose <see cref="CounterAttribute"/> names a metric.</summary>
internal static class DeclaredMetrics
{
    public static void AddMetrics(PrometheusText text, DataPlaneCounters counters)
    {
        var age = new Sample(Math.Round(counters.AgeSeconds));
        text.AddGauge("haactors_proxy_counters_age_seconds", "Time for which the worker has sent no counters.", [age]);
        var backends = counters.Backends.Select(each => (Counters: each, Labels: new LabelSet(("backend", each.Backend))));
        var servers = counters.Backends.SelectMany(backend => backend.Servers);
        Add<DataPlaneCounters>(text, [(counters, default)]);
        Add<ResourceUsage>(text, [(counters.Resources, default)]);
        Add(text, counters.Frontends.Select(each => (each, new LabelSet(("frontend", each.Frontend)))));
        text.AddCounter(
            "haactors_frontend_http_requests_total",
            "Requests on this node, by the client's major version of HTTP.",
            counters.Frontends.Where(each => each.Requests > 0).SelectMany(ByVersion));
        Add(text, backends);
        Add(text, backends.Select(each => (each.Counters.Exchanges, each.Labels)));
        Add(text, backends.Where(each => each.Counters.Cache is not null).Select(each => (each.Counters.Cache!, each.Labels)));
        var withRoom = backends.Where(each => each.Counters.WaitingRoom is not null);
        Add(text, withRoom.Select(each => (each.Counters.WaitingRoom!, each.Labels)));
        Add(text, servers.Select(each => (each, new LabelSet(("backend", each.Backend), ("server", each.Server)))));
        if (counters.Scripts is not { } scripts)
            return;
        Add(text, scripts.Select(each => (each, new LabelSet(("script", each.Script)))));
        text.AddCounter(
            "haactors_script_seconds_total",
            "Time that the calls of a script have taken.",
            scripts.Select(each => new Sample(each.Nanoseconds / 1e9, ("script", each.Script))));
    }

    private static Sample[] ByVersion(FrontendCounters counters) =>
    [
        new(counters.Http1Requests, ("frontend", counters.Frontend), ("version", "1")),
        new(counters.Http2Requests, ("frontend", counters.Frontend), ("version", "2")),
        new(counters.Http3Requests, ("frontend", counters.Frontend), ("version", "3")),
    ];

    private static void Add<T>(PrometheusText text, IEnumerable<(T Counters, LabelSet Labels)> owners)
        where T : notnull
    {
        foreach (var (declaration, get, _) in CounterTable<T>.Fields)
        {
            if (declaration.Metric is not { } name)
                continue;
            var samples = owners.Select(owner => new Sample(get(owner.Counters), owner.Labels));
            if (declaration.Kind == CounterKind.Total)
                text.AddCounter(name, declaration.Help, samples);
            else
                text.AddGauge(name, declaration.Help, samples);
        }
    }
}
