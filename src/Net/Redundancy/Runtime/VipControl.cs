using System.Net.Sockets;
using HaActors.Net.Model;

namespace HaActors.Net.Redundancy.Runtime;

/// <summary>What the owners of the engine ask for: VIPs that open, change and close. Every method runs on the redundancy thread.</summary>
internal sealed class VipControl(
    VipTable vips, VipStepper stepper, AddressHolder addresses, Announcer announcer, IErrands errands, Notifier notifier)
{
    private readonly TrackBook _tracks = new(vips, stepper);

    /// <summary>Called for each new VIP.</summary>
    public Action Opened { get; init; } = () => { };

    /// <summary>VIPs that wait since the start of the process.</summary>
    public StartDelay Delays { get; } = new(vips, stepper, notifier);

    public void Open(VipSettings vip, byte priority, EngineLink link)
    {
        var machine = vips.Find(vip.Name);
        if (machine is not null && !Continues(machine, vip, link))
        {
            Close(machine, "settings changed", atOnce: true);
            machine = null;
        }

        if (machine is null)
        {
            // A VIP that was renamed may be opened before the old name is closed.
            if (link.Find(vip.Id, vip.IsV6) is { } former)
                Close(former, $"vrid {vip.Id} is now that of {vip.Name}", atOnce: true);
            Start(vip, priority, link);
            return;
        }

        if (machine.IsClosing)
        {
            machine.IsClosing = false;
            vips.Refresh();
        }

        if (!IsSame(machine.Vip, vip))
            Adapt(machine, vip);
        machine.Planned = priority;
        machine.WasStalled &= machine.State.State == VipState.Master;
        _tracks.Apply(machine, isPlanned: true);
    }

    public void SetPriority(string vip, byte priority, string cause)
    {
        if (vips.Find(vip) is not { IsClosing: false } machine)
            return;
        machine.Reason = cause;
        machine.Planned = priority;
        stepper.Step(machine, RedundancyEvent.NewPriority(machine.Effective, isPlanned: true));
    }

    public void Suspect(string vip)
    {
        if (vips.Find(vip) is { IsClosing: false } machine)
            stepper.Step(machine, RedundancyEvent.Of(RedundancyEventKind.MasterSuspected));
    }

    public void SetTrack(string track, TrackEffect effect, string detail) => _tracks.Set(track, effect, detail);

    public void Close(string vip, string cause)
    {
        if (vips.Find(vip) is { IsClosing: false } machine)
            Close(machine, cause, atOnce: false);
    }

    public void CloseAll(string cause)
    {
        foreach (var machine in vips.All)
            Close(machine.Vip.Name, cause);
    }

    public void Subscribe(Subscription subscription, Action? present = null)
    {
        notifier.Post(() => notifier.Add(subscription));
        foreach (var machine in vips.All)
            notifier.Post(Notification.Transition(machine, machine.State.State, machine.Since, subscription));
        if (present is not null)
            notifier.Post(present);
    }

    private void Close(VipMachine machine, string cause, bool atOnce)
    {
        machine.IsClosing = true;
        if (machine.Vip.Together is not null)
            vips.Refresh();
        machine.Reason = cause;
        var before = machine.State.State;
        stepper.Step(machine, RedundancyEvent.Of(RedundancyEventKind.Shutdown));
        if (atOnce && machine.State.State != VipState.Initialize)
            stepper.Step(machine, RedundancyEvent.Of(RedundancyEventKind.Shutdown));
        if (before == VipState.Initialize)
            notifier.Post(Notification.Transition(machine, VipState.Initialize, Ticks.Now));
    }

    private void Start(VipSettings vip, byte priority, EngineLink link)
    {
        var machine = vips.Add(vip, priority, link);
        machine.SeekNeighbours = () => errands.SeekNeighbours(machine);
        Opened();
        if (vip.IsV6 || (machine.IsMixed && vip.Protocol == RedundancyProtocol.Carp))
            errands.SeekLinkLocal(link);
        Delays.Begin(machine);
        _tracks.Apply(machine);
        if (vip.VirtualMac is not null)
            errands.MakeLink(machine);
        else if (machine.CanRun)
            stepper.Step(machine, RedundancyEvent.Of(RedundancyEventKind.Startup));
        if (link.IsUp && link.LackOf(vip.IsV6) is null)
            return;

        // It changes no state by that; but whoever hears nothing of it takes it for able to have the VIP.
        stepper.Step(machine, RedundancyEvent.Of(RedundancyEventKind.LinkDown));
        notifier.Post(Notification.Transition(machine, VipState.Initialize, Ticks.Now));
    }

    /// <summary>Changes a running machine; addresses come and go without leaving the state.</summary>
    private void Adapt(VipMachine machine, VipSettings vip)
    {
        var old = machine.Floating;
        machine.Use(vip);
        vips.Refresh();
        addresses.RemoveFormer(old, machine);
        if (machine.State.State == VipState.Master)
        {
            if (!addresses.TryAdd(machine))
            {
                stepper.Step(machine, RedundancyEvent.Of(RedundancyEventKind.EffectFailed));
                return;
            }

            announcer.Announce(machine);
        }

        stepper.Step(machine, RedundancyEvent.Of(RedundancyEventKind.ParametersChanged));
    }

    /// <summary>Whether a running machine can go on with the settings.</summary>
    private static bool Continues(VipMachine machine, VipSettings vip, EngineLink link) =>
        machine.Link == link && machine.Vip.Id == vip.Id && machine.Vip.IsV6 == vip.IsV6 && machine.Vip.Protocol == vip.Protocol
        && machine.Vip.IsAddressOwner == vip.IsAddressOwner && machine.Vip.VirtualMac == vip.VirtualMac
        && (vip.VirtualMac is null || FamiliesOf(machine.Vip).SetEquals(FamiliesOf(vip)));

    /// <summary>What the settings of a link of its own depend on.</summary>
    private static HashSet<AddressFamily> FamiliesOf(VipSettings vip) => [.. vip.Addresses.Select(address => address.Address.AddressFamily)];

    /// <summary>Whether nothing changed that the machine looks at.</summary>
    private static bool IsSame(VipSettings a, VipSettings b) =>
        a.AdvertInterval == b.AdvertInterval && a.CalmInterval == b.CalmInterval && a.Password == b.Password && a.Preempt == b.Preempt && a.PreemptDelay == b.PreemptDelay && a.Garp == b.Garp
        && a.Together == b.Together && a.Checksum == b.Checksum && a.UnicastMinTtl == b.UnicastMinTtl
        && a.UnicastPeers.SequenceEqual(b.UnicastPeers) && a.Addresses.SequenceEqual(b.Addresses) && a.Track.SequenceEqual(b.Track);
}
