using HaActors.Actors;
using HaActors.Host.Commands;
using HaActors.Host.State;
using HaActors.Host.Worker;
using HaActors.Net.Deferred;
using HaActors.Net.Forwarding;
using HaActors.Net.Names;
using HaActors.Net.Redundancy.Runtime;
using HaActors.Net.Tracking;
using HaActors.Net.Traffic.Limits;

namespace HaActors.Host.Upgrade;

/// <summary>The parts of a node whose state outlasts an upgrade.</summary>
internal sealed record NodeParts(
    Reloader Reloader, NodeServices Services, WorkerProxy Proxy, KernelForwarding Forwarding, KernelBans Bans, TrackMonitor Tracks,
    StoredState State, HostNames Names)
{
    /// <summary>
    /// How long the VIP addresses last without renewal during an upgrade. It covers the start of the new program and then of the previous
    /// one. It matters only if a program hangs, because the crash guard removes the addresses if the process ends.
    /// </summary>
    public static readonly TimeSpan AddressLifetime = TimeSpan.FromMinutes(3);

    /// <summary>The backends of the frontends that have a usable server.</summary>
    public IEnumerable<string> ServedBackends => Reloader.Current.Services.Frontends.SelectMany(frontend => frontend.ServedBackends())
        .Distinct().Where(((CompositeDataPlane)Services.DataPlane).HasServers);

    private RedundancyEngine? Engine =>
        ((Services.Redundancy as DeferredRedundancyEngine)?.Started ?? Services.Redundancy) as RedundancyEngine;

    /// <summary>Prepares the parts to do without this program. <see cref="Reattach"/> reverts that, also after an exception.</summary>
    public NodeHandoff Detach(int client, PauseHandoff? pause)
    {
        State.Flush();
        var forwarding = Forwarding.CreateHandoff();
        var redundancy = Engine?.HoldAddresses(AddressLifetime);
        var proxy = Proxy.Detach();
        return new NodeHandoff
        {
            PreviousCommand = [.. OwnProgram.Command, .. OwnProgram.Arguments],
            Client = client,
            Pause = pause,
            Proxy = proxy.ToJson(),
            ProxyDescriptors = [.. proxy.Descriptors],
            ServedBackends = [.. ServedBackends],
            Redundancy = redundancy,
            Forwarding = forwarding,
            HandoverTables = DeferredHandoverNetwork.Unwrap(Services.Handover)?.Descriptor ?? -1,
            BanTable = Bans.Descriptor,
            Tracks = Tracks.Effects,
            Notified = new(Services.VipPrograms.LastNotified),
            Intent = new IntentFormat(Reloader.Current.Cluster.Name).Encode(Services.Intent.Current),
            Bans = new BanFormat().Encode(Services.Bans.Copy()),
            Retained = RetainedState.Capture(Services, Names),
        };
    }

    public void Reattach()
    {
        Proxy.Reattach();
        Engine?.StopHolding();
    }

    /// <summary>Restores the state that the parts do not take when they are created. Call it before the actors start.</summary>
    public void Restore(NodeHandoff handoff)
    {
        Engine?.ResumeInherited(Reloader.Current.Services.Vips);
        foreach (var (vip, state) in handoff.Notified)
            Services.VipPrograms.LastNotified[vip] = state;
        var intent = new IntentFormat(Reloader.Current.Cluster.Name).Decode(handoff.Intent);
        Services.Intent.Current = Services.Intent.Current.Merge(intent.Entries.Values);
        foreach (var ban in new BanFormat().Decode(handoff.Bans))
            Services.Bans.TryMerge(ban, Services.DataPlane.Guard.Bans, DateTimeOffset.UtcNow);
        handoff.Retained!.Restore(Services);
    }
}
