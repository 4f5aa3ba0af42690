using System.Collections.Immutable;
using Akka.Event;
using HaActors.Actors.Common;
using HaActors.Actors.Discovery;
using HaActors.Actors.Intent;
using HaActors.Actors.Messages;
using HaActors.Net.Model;

namespace HaActors.Actors.Guardian;

/// <summary>Adapts the services that outlive the actors to a new revision of the settings.</summary>
internal sealed class RevisionSwitch(NodeServices services, ActiveSettings settings, ILoggingAdapter log)
{
    /// <summary>Makes the pending settings current, if there are any. Runs after the old actors have stopped.</summary>
    public void Begin()
    {
        UpdateServers();
        if (settings.Pending is not { } next)
            return;

        // Make the new settings current first. If a later step throws, the restarted guardian then does not repeat the failing switch
        // forever.
        var previous = settings.Current;
        (settings.Current, settings.Pending) = (next, null);
        settings.RemovedFrontends = settings.RemovedFrontends.Union(FrontendNamesOf(previous)).Except(FrontendNamesOf(next));
        settings.RemovedCaches = settings.RemovedCaches.Union(CachesOf(previous)).Except(CachesOf(next));
        services.DataPlane.BeginRevision();
        foreach (var vip in previous.Vips.ExceptBy(next.Vips.Select(vip => vip.Name), vip => vip.Name))
        {
            services.Redundancy.Close(vip.Name, Cause);
            services.VipPrograms.NotifyStopped(services.Notify, previous.Node.Name, vip, Cause);
        }

        services.Tracks.Reconfigure(next.Tracks);
        services.HealthStates.Prune(settings.Effective, changed: null);
    }

    /// <summary>Updates the effective settings with the servers that are now discovered or added.</summary>
    public void UpdateServers()
    {
        var intent = services.Intent.Current;
        settings.Effective = EffectiveServers.Compute(settings.Pending ?? settings.Current, intent, services.Discovered);
        services.Overrides.Last = new AddressStates(settings.Effective, intent).ToOverrides();
    }

    public OverrideTable Overrides => services.Overrides.Last;

    /// <summary>
    /// Returns the message that brings actors with earlier settings up to date with the current server lists. Also discards the health
    /// state of removed servers.
    /// </summary>
    public ServerMessages.ServersReplaced ServerChangesSince(ServiceSettings before)
    {
        var next = settings.Effective;
        var changed = EffectiveServers.FindChangedBackends(before, next).ToImmutableArray();
        if (!changed.IsEmpty)
            services.HealthStates.Prune(next, changed.Select(backend => backend.Name).ToHashSet());
        return new ServerMessages.ServersReplaced(next, changed);
    }

    /// <summary>
    /// Switches the traffic to the current revision, and closes the listeners that it does not have. Runs after its frontends have opened,
    /// so that a port that passes from one frontend to another is never closed. Also empties the caches of removed backends.
    /// </summary>
    /// <returns>A task that completes when the worker has switched.</returns>
    public Task CompleteAsync()
    {
        foreach (var frontend in settings.RemovedFrontends)
        {
            log.Info("Frontend {0} stops accepting: {1}", frontend, Cause);
            _ = services.DataPlane.CloseFrontendAsync(frontend);
        }

        settings.RemovedFrontends = [];
        var committed = services.DataPlane.CommitRevisionAsync();
        foreach (var backend in settings.RemovedCaches)
            _ = services.DataPlane.PurgeCacheAsync(new CachePurge { Backend = backend });
        settings.RemovedCaches = [];
        return committed;
    }

    private string Cause => $"it was removed in configuration revision {settings.Current.Revision}";

    private static IEnumerable<string> FrontendNamesOf(ServiceSettings revision) => revision.Frontends.Select(frontend => frontend.Name);

    private static IEnumerable<string> CachesOf(ServiceSettings revision) =>
        revision.Backends.Where(backend => backend.Http.Cache is not null).Select(backend => backend.Name);
}
