using System.Net.Sockets;
using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy.Runtime.Addresses;

namespace HaActors.Net.Redundancy.Runtime;

/// <summary>Executes the engine's commands to open, change and close VIPs. Redundancy thread only.</summary>
internal sealed class VipControl(
    VipTable vips, VipStepper stepper, VipAddressManager addresses, Announcer announcer, IBackgroundWork background, Notifier notifier,
    NewVipGuard newVips)
{
    private readonly TrackRegistry _tracks = new(vips, stepper);

    /// <summary>Called for each new VIP.</summary>
    public Action Opened { get; init; } = () => { };

    /// <summary>The VIPs that are waiting for their startup delay.</summary>
    public StartDelay Delays { get; } = new(vips, stepper, notifier);

    /// <summary>The VIPs that start as Master when they are first opened; see <see cref="VipMachine.IsInherited"/>.</summary>
    public HashSet<string> Inherited { get; } = [];

    /// <param name="others">See <see cref="VipMachine.OtherLinks"/>.</param>
    public void Open(VipSettings vip, byte priority, EngineLink link, params EngineLink[] others)
    {
        var machine = vips.Find(vip.Name);
        if (machine is not null && (!CanReconfigure(machine, vip, link, others) || BecomesNew(machine, vip)))
        {
            Close(machine, "settings changed", immediately: true);
            machine = null;
        }

        if (machine is null)
        {
            // The VIP that had this id may still be closing.
            if (link.FindMachine(vip.Id, vip.IsV6) is { } former)
                Close(former, $"vrid {vip.Id} now belongs to {vip.Name}", immediately: true);
            Start(vip, priority, link, others);
            return;
        }

        if (machine.IsClosing)
        {
            machine.IsClosing = false;
            vips.Refresh();
        }

        if (!AreEqual(machine.Vip, vip))
            Reconfigure(machine, vip);
        else
            machine.Vip = vip;
        machine.PlannedPriority = priority;
        machine.WasStalled &= machine.State.State == VipState.Master;
        _tracks.Apply(machine, isPlanned: true);
    }

    public void Rename(string vip, string name)
    {
        if (vips.Find(vip) is not { } machine)
            return;

        // A VIP that had the name in an earlier configuration may still be closing.
        if (vips.Find(name) is { } closing)
            Close(closing, $"its name now belongs to {vip}", immediately: true);
        vips.Rename(machine, name);
        notifier.Post(Notification.ForTransition(machine, machine.State.State, machine.Since));
    }

    public void SetPriority(string vip, byte priority, string cause)
    {
        if (vips.Find(vip) is not { IsClosing: false } machine)
            return;
        machine.Reason = cause;
        machine.PlannedPriority = priority;
        _tracks.ApplyPriority(machine, isPlanned: true);
    }

    public void SuspectOwner(string vip)
    {
        if (vips.Find(vip) is { IsClosing: false } machine)
            stepper.Step(machine, RedundancyEvent.From(RedundancyEventKind.MasterSuspected));
    }

    public void Announce(string vip)
    {
        if (vips.Find(vip) is { State.State: VipState.Master, IsClosing: false } machine)
            announcer.Announce(machine);
    }

    public void SetTrack(string track, TrackEffect effect, string detail) => _tracks.Set(track, effect, detail);

    public void Close(string vip, string cause)
    {
        if (vips.Find(vip) is { IsClosing: false } machine)
            Close(machine, cause, immediately: false);
    }

    public void CloseAll(string cause)
    {
        foreach (var machine in vips.All)
            Close(machine.Vip.Name, cause);
    }

    /// <summary>Releases the closing VIPs now, and renews the addresses of the others.</summary>
    /// <returns>The planned priority of each VIP that this node owns.</returns>
    public Dictionary<string, byte> RenewOwned()
    {
        foreach (var machine in vips.All.Where(machine => machine.IsClosing).ToArray())
            stepper.Step(machine, RedundancyEvent.From(RedundancyEventKind.Shutdown));
        _ = addresses.TryRenew();
        return vips.All.Where(machine => machine.State.State == VipState.Master)
            .ToDictionary(machine => machine.Vip.Name, machine => machine.PlannedPriority);
    }

    public void Subscribe(Subscription subscription, Action? onSnapshotComplete = null)
    {
        notifier.Post(() => notifier.Add(subscription));
        foreach (var machine in vips.All)
            notifier.Post(Notification.ForTransition(machine, machine.State.State, machine.Since, subscription));
        if (onSnapshotComplete is not null)
            notifier.Post(onSnapshotComplete);
    }

    private void Close(VipMachine machine, string cause, bool immediately)
    {
        machine.IsClosing = true;
        if (machine.Vip.Together is not null)
            vips.Refresh();
        machine.Reason = cause;
        var before = machine.State.State;
        stepper.Step(machine, RedundancyEvent.From(RedundancyEventKind.Shutdown));
        if (immediately && machine.State.State != VipState.Initialize)
            stepper.Step(machine, RedundancyEvent.From(RedundancyEventKind.Shutdown));
        if (before == VipState.Initialize)
            notifier.Post(Notification.ForTransition(machine, VipState.Initialize, vips.Now));
    }

    private void Start(VipSettings vip, byte priority, EngineLink link, EngineLink[] others)
    {
        var machine = vips.Add(vip, priority, link, others);
        newVips.OnOpened(machine);
        machine.FindNeighbours = () => background.FindNeighbours(machine);
        Opened();
        if (vip.IsV6 || (machine.IsDualStack && vip.Protocol == RedundancyProtocol.Carp))
            background.FindLinkLocal(link);
        machine.IsInherited = Inherited.Remove(vip.Name);
        if (!machine.IsInherited)
            Delays.Begin(machine);
        _tracks.Apply(machine);
        if (vip.VirtualMac is not null)
            background.CreateLink(machine);
        else if (machine.CanRun)
            stepper.Step(machine, RedundancyEvent.From(RedundancyEventKind.Startup));
        if (link.IsUp && link.UnavailableReason(vip.IsV6) is null && machine.FindOtherLinkDown() is null)
            return;

        // The VIP stays in Initialize, but notify the subscribers anyway. Without a notification they would assume that this node can hold
        // the VIP.
        stepper.Step(machine, RedundancyEvent.From(RedundancyEventKind.LinkDown));
        notifier.Post(Notification.ForTransition(machine, VipState.Initialize, vips.Now));
    }

    /// <summary>Applies new settings to a running state machine. Adds and removes addresses without a state change.</summary>
    private void Reconfigure(VipMachine machine, VipSettings vip)
    {
        var old = machine.Floating;

        // A provider's router answers for the addresses that it routes.
        machine.HasUnprobedAddress |= vip is { ListensFirst: true, Provider: null } && vip.Addresses.Except(machine.Vip.Addresses).Any();
        machine.ApplySettings(vip);
        vips.Refresh();
        addresses.RemoveObsolete(old, machine);
        if (!machine.IsNew)
            newVips.Admit(machine);
        if (machine.State.State == VipState.Master)
        {
            if (!addresses.TryAdd(machine))
            {
                stepper.Step(machine, RedundancyEvent.From(RedundancyEventKind.EffectFailed));
                return;
            }

            announcer.Announce(machine);
        }

        stepper.Step(machine, RedundancyEvent.From(RedundancyEventKind.ParametersChanged));
    }

    private bool BecomesNew(VipMachine machine, VipSettings vip) =>
        !machine.Vip.Addresses.SequenceEqual(vip.Addresses) && newVips.IsNew(vip);

    /// <summary>Whether the settings can be applied without restarting the state machine.</summary>
    private static bool CanReconfigure(VipMachine machine, VipSettings vip, EngineLink link, EngineLink[] others) =>
        machine.Link == link && machine.OtherLinks.ToHashSet().SetEquals(others)
        && machine.Vip.Id == vip.Id && machine.Vip.IsV6 == vip.IsV6 && machine.Vip.Protocol == vip.Protocol
        && machine.Vip.IsAddressOwner == vip.IsAddressOwner && machine.Vip.VirtualMac == vip.VirtualMac
        && (vip.VirtualMac is null || FamiliesOf(machine.Vip).SetEquals(FamiliesOf(vip)));

    /// <summary>The address families, which determine the settings of a virtual MAC link.</summary>
    private static HashSet<AddressFamily> FamiliesOf(VipSettings vip) =>
        [.. vip.Addresses.Select(address => address.Address.AddressFamily)];

    /// <summary>Whether all settings that the state machine uses are equal.</summary>
    private static bool AreEqual(VipSettings a, VipSettings b) =>
        a.AdvertInterval == b.AdvertInterval
        && a.ElectionInterval == b.ElectionInterval
        && a.Password == b.Password
        && a.Preempt == b.Preempt
        && a.PreemptDelay == b.PreemptDelay
        && a.AdvertisedAddresses == b.AdvertisedAddresses
        && a.Garp == b.Garp && a.ProbesGateway == b.ProbesGateway
        && a.Labels.SequenceEqual(b.Labels) && a.AddressInterfaces.SequenceEqual(b.AddressInterfaces)
        && a.Together == b.Together && a.Checksum == b.Checksum && a.UnicastMinTtl == b.UnicastMinTtl
        && a.UnicastPeers.SequenceEqual(b.UnicastPeers) && a.Addresses.SequenceEqual(b.Addresses) && a.Track.SequenceEqual(b.Track);
}
