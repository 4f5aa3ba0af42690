using System.Reflection;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.DistributedData;
using Akka.Remote;
using HaActors.Actors.Logging;
using HaActors.Config;
using HaActors.Config.Credentials;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Peers;

/// <summary>Creates a node's actor systems.</summary>
internal static class ActorSystemFactory
{
    private const string WheelScheduler = "akka.scheduler.implementation = \"Akka.Actor.HashedWheelTimerScheduler\"";

    /// <summary>Loads Akka's defaults and compiles its parser for durations on another thread, while the configuration is read.</summary>
    public static void Prepare() => _ = Task.Run(() => ConfigurationFactory.Default().GetTimeSpan("akka.actor.creation-timeout"));

    /// <param name="observers">Receive the events of the transport.</param>
    public static ActorSystem Create(HostSettings settings, PeerIdentity? identity, ILoggerFactory logs, params Setup[] observers)
    {
        var config = ConfigurationFactory.ParseString(AkkaConfigBuilder.Build(settings));
        var own = ConfigurationFactory.ParseString(settings.Akka.Length > 0 ? settings.Akka : "{}");
        // An operator's settings for Akka's own scheduler must keep their effect.
        if (own.HasPath("akka.scheduler"))
            config = ConfigurationFactory.ParseString(WheelScheduler).WithFallback(config);
        if (settings.Akka.Length > 0)
            config = own.WithFallback(config);
        // Peers write to a restarted node before its replicator has started and added its serializers.
        config = config.WithFallback(DistributedData.DefaultConfig());

        var setup = ActorSystemSetup.Create([new LoggingSetup(logs), .. observers]);
        if (identity is not null)
            setup = setup.And(new PeerIdentitySetup(identity));

        var system = (ExtendedActorSystem)ActorSystem.Create(settings.Cluster.Name, setup.And(BootstrapSetup.Create().WithConfig(config)));
        (system.Scheduler as TicklessScheduler)?.Cluster = Akka.Cluster.Cluster.Get(system);
        _ = system.WhenTerminated.ContinueWith(_ => ReleaseThreadCaches(system), TaskScheduler.Default);
        return system;
    }

    /// <summary>
    /// Akka never disposes of its per-thread caches of actor references, and has no API for it. Each pool thread would keep the ended
    /// actor system alive, so a node would grow whenever it rejoins its cluster.
    /// </summary>
    private static void ReleaseThreadCaches(ExtendedActorSystem system)
    {
        const BindingFlags Private = BindingFlags.Instance | BindingFlags.NonPublic;
        var caches = typeof(RemoteActorRefProvider).GetFields(Private)
            .Where(field => field.FieldType.Name.EndsWith("ThreadLocalCache", StringComparison.Ordinal))
            .Select(field => field.GetValue(system.Provider)).OfType<object>();
        foreach (var cache in caches)
        {
            foreach (var field in cache.GetType().GetFields(Private))
                (field.GetValue(cache) as IDisposable)?.Dispose();
        }
    }
}
