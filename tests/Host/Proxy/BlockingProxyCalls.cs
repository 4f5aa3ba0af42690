using HaActors.Host.Worker;
using HaActors.Net.Model;
using HaActors.Net.Traffic;

namespace HaActors.Host.Tests.Proxy;

/// <summary>Waits for the worker, in set-up code and in polled conditions.</summary>
internal static class BlockingProxyCalls
{
    /// <summary>Applies the active configuration with this frontend added or replaced.</summary>
    public static void OpenFrontend(this WorkerProxy proxy, FrontendSettings frontend)
    {
        var active = proxy.Configuration!;
        proxy.Apply(active with { Frontends = active.Frontends.RemoveAll(each => each.Name == frontend.Name).Add(frontend) });
    }

    public static void Apply(this WorkerProxy proxy, ProxyConfiguration configuration)
    {
        if (proxy.ApplyAsync(configuration).GetAwaiter().GetResult().Values.FirstOrDefault() is { } failure)
            throw new ListenException(failure, 0);
    }

    public static DataPlaneCounters ReadCounters(this WorkerProxy proxy)
    {
        proxy.RefreshCountersAsync().GetAwaiter().GetResult();
        return proxy.Counters;
    }
}
