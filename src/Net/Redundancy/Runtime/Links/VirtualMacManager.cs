using System.Diagnostics;
using HaActors.Net.Link;
using HaActors.Net.Redundancy.Runtime.Addresses;

namespace HaActors.Net.Redundancy.Runtime.Links;

/// <summary>Creates, sets down and deletes the links of VIPs with virtual MACs. Runs on the notifier thread.</summary>
/// <remarks>
/// In a planned move, a late frame from the previous owner may briefly make the switch send traffic back to it. Two alternatives lose more
/// pings than this: letting the previous owner serve 4 ms longer (24 to 48 lost), and letting the new owner announce only by ARP replies
/// (up to 38 lost).
/// </remarks>
internal sealed class VirtualMacManager(
    RedundancyLoop loop, CrashCleanupList cleanup, Notifier notifier, ArpSettings arp, KernelStateMonitor states)
{
    private static readonly TimeSpan ShortRetry = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LongRetry = TimeSpan.FromSeconds(2);

    // The pause between setting two links down. Each takes about 10 ms, during which the kernel blocks all other link and address changes.
    private static readonly TimeSpan SetDownInterval = TimeSpan.FromMilliseconds(100);

    private readonly VirtualLinks _links = new(arp, states);
    private readonly Queue<VipMachine> _lower = new();
    private long _loweredAt;
    private bool _isLowering;

    /// <inheritdoc cref="VirtualLinks.RemoveLeftovers"/>
    public void RemoveLeftovers(IEnumerable<string> inherited) => _links.RemoveLeftovers(inherited);

    public void Create(VipMachine machine, string lastError = "")
    {
        if (machine.IsRemoved)
            return;
        var (vip, link) = (machine.Vip, machine.Vip.VirtualMac!.Link);
        if (_links.TryCreate(vip, out var index, out var error))
        {
            cleanup.SetLink(vip.Name, _links.GuardItems(link));
            loop.Post(() => loop.VipLinks.OnLinkCreated(machine, index));
            return;
        }

        loop.Post(() => machine.HasVirtualLinkFailed = true);
        if (error.Length > 0 && error != lastError)
            notifier.Log(RedundancyLog.VirtualMacFailed, vip.Name, error, LongRetry.TotalSeconds);
        notifier.Delay(error.Length == 0 ? ShortRetry : LongRetry, () => Create(machine, error));
    }

    public void Delete(VipMachine machine)
    {
        _links.Delete(machine.Vip.VirtualMac!.Link);
        cleanup.SetLink(machine.Vip.Name, []);
    }

    /// <summary>Queues a link to be set down. The link stays up if it is needed again before its turn comes.</summary>
    public void SetDown(VipMachine machine)
    {
        _lower.Enqueue(machine);
        SetNextLinkDown();
    }

    private void SetNextLinkDown()
    {
        while (!_isLowering && _lower.Count > 0)
        {
            if (_loweredAt != 0 && SetDownInterval - Stopwatch.GetElapsedTime(_loweredAt) is { Ticks: > 0 } wait)
            {
                _isLowering = true;
                notifier.Delay(wait, () =>
                {
                    _isLowering = false;
                    SetNextLinkDown();
                });
                return;
            }

            var machine = _lower.Dequeue();
            if (machine.WantsLink || machine.IsRemoved)
                continue;
            _links.SetDown(machine.Vip.VirtualMac!.Link);
            _loweredAt = machine.Link.Now;
            if (machine.WantsLink)
                loop.Post(() => loop.VipLinks.RestoreLink(machine));
        }
    }
}
