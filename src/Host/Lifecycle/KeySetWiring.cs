using HaActors.Actors;
using HaActors.Host.Commands;
using HaActors.Host.KeySets;
using HaActors.Host.Worker;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Lifecycle;

/// <summary>Connects the downloads of <c>jwt</c> with the node's settings and its worker.</summary>
internal static class KeySetWiring
{
    public static KeySetService Connect(NodeServices services, WorkerProxy proxy, Reloader reloader, ILogger logger)
    {
        var keySets = new KeySetService(services.KeySets, proxy.KeySets.Set, services.Problems, logger);
        proxy.KeysDemanded += keySets.OnDemand;
        reloader.LoadNewKeysAsync = keySets.LoadNewAsync;
        reloader.Reloaded += next => keySets.Configure(next.Services);
        keySets.Configure(reloader.Current.Services);
        return keySets;
    }
}
