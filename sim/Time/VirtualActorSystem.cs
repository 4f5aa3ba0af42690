using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Event;

namespace HaActors.Sim.Time;

/// <summary>Creates actor systems whose mailboxes and timers are events of a <see cref="Simulation"/>. Akka itself is unchanged.</summary>
internal static class VirtualActorSystem
{
    private static readonly BootstrapSetup Quiet = CreateBootstrap("ERROR");
    private static readonly BootstrapSetup Tracing = CreateBootstrap("INFO");

    public static ActorSystem Create(EventScope scope, Action<LogEvent> log, params Setup[] setups)
    {
        var bootstrap = scope.Simulation.IsTracing ? Tracing : Quiet;
        var system = ActorSystem.Create("ha", ActorSystemSetup.Create([bootstrap, new ScopeSetup(scope), .. setups]));
        ((VirtualScheduler)system.Scheduler).Scope = scope;
        system.EventStream.Subscribe(new CallbackRef((message, _) => log((LogEvent)message)), typeof(LogEvent));
        return system;
    }

    private static BootstrapSetup CreateBootstrap(string level) => BootstrapSetup.Create().WithConfig(ConfigurationFactory.ParseString($$"""
        akka {
          loggers = []
          loglevel = {{level}}
          stdout-loglevel = OFF
          log-dead-letters = off
          coordinated-shutdown.run-by-clr-shutdown-hook = off
          scheduler.implementation = "{{typeof(VirtualScheduler).FullName}}, sim"
          actor.default-dispatcher { executor = "{{typeof(Executors).FullName}}, sim", throughput = 4 }
          actor.internal-dispatcher { executor = "{{typeof(Executors).FullName}}, sim", throughput = 4 }
        }
        """));

    private sealed class ScopeSetup(EventScope scope) : Setup
    {
        public EventScope Scope => scope;
    }

    private sealed class Executors(Akka.Configuration.Config config, IDispatcherPrerequisites prerequisites)
        : ExecutorServiceConfigurator(config, prerequisites)
    {
        public override ExecutorService Produce(string id) => new Executor(id, Prerequisites.Settings.Setup.Get<ScopeSetup>().Value.Scope);
    }

    /// <summary>Runs a mailbox within 0.2 ms, and one time in a hundred within 20 ms, so that actors overtake each other.</summary>
    private sealed class Executor(string id, EventScope scope) : ExecutorService(id)
    {
        private const ulong UsualDelay = 200 * TimeSpan.TicksPerMicrosecond;

        private readonly Dictionary<IRunnable, (ulong Key, Action Run)> _mailboxes = [];

        public override void Execute(IRunnable run)
        {
            if (!_mailboxes.TryGetValue(run, out var known))
            {
                var path = run is Mailbox mailbox ? ActorOf(mailbox).Self.Path.ToStringWithoutAddress() : "";

                // Akka numbers some of its own actors with a static counter, which depends on the earlier runs in this process.
                if (path.StartsWith("/system/", StringComparison.Ordinal))
                    path = "/system";
                known = _mailboxes[run] = (Simulation.HashOf(path), run.Run);
            }

            var bits = scope.Simulation.Draw(known.Key);
            var limit = (bits >> 32) % 100 == 0 ? 100 * UsualDelay : UsualDelay;
            scope.After(new TimeSpan(1 + (long)(bits % limit)), known.Run);
        }

        public override void Shutdown()
        {
        }

        // Akka stops children in the order of a hash table, so a delay must depend on the actor and not on the order of the calls.
        [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "get_Actor")]
        private static extern ActorCell ActorOf(Mailbox mailbox);
    }
}
