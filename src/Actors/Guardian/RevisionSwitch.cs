using System.Collections.Immutable;
using Akka.Event;
using HaActors.Net.Model;

namespace HaActors.Actors.Guardian;

/// <summary>Adapts the services that outlive the actors to a new revision. Runs after the old actors have stopped.</summary>
internal static class RevisionSwitch
{
    /// <param name="changedBackends">The only backends that differ; null if anything may differ.</param>
    public static void Apply(
        NodeServices services, ServiceSettings previous, ServiceSettings next, ImmutableHashSet<string>? changedBackends, ILoggingAdapter log)
    {
        var cause = $"revision {next.Revision} of the configuration does not have it";
        foreach (var vip in previous.Vips.ExceptBy(next.Vips.Select(vip => vip.Name), vip => vip.Name))
        {
            services.Redundancy.Close(vip.Name, cause);
            services.VipPrograms.TellEnd(services.Notify, previous.Node.Name, vip, cause);
        }

        foreach (var frontend in previous.Frontends.ExceptBy(next.Frontends.Select(frontend => frontend.Name), frontend => frontend.Name))
        {
            log.Info("Frontend {0} stops accepting: {1}", frontend.Name, cause);
            services.DataPlane.CloseFrontend(frontend.Name);
        }

        services.Tracks.Use(next.Tracks);
        services.Verdicts.Keep(next, changedBackends);
    }
}
