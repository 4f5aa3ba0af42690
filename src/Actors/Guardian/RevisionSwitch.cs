using System.Collections.Immutable;
using HaActors.Actors.Common;
using HaActors.Actors.Discovery;
using HaActors.Actors.Intent;
using HaActors.Actors.Messages;
using HaActors.Net.Model;

namespace HaActors.Actors.Guardian;

/// <summary>Adapts the services that outlive the actors to a new revision of the settings.</summary>
internal sealed class RevisionSwitch(NodeServices services, ActiveSettings settings)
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
        foreach (var vip in previous.Vips.ExceptBy(next.Vips.Select(vip => vip.Name), vip => vip.Name))
            services.VipPrograms.NotifyStopped(services.Notify, previous.Node.Name, vip, Cause);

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

    private string Cause => $"it was removed in configuration revision {settings.Current.Revision}";
}
