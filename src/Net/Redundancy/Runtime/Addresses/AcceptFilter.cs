using System.Net;
using HaActors.Net.Link;
using HaActors.Net.Link.Nftables;

namespace HaActors.Net.Redundancy.Runtime.Addresses;

/// <summary>
/// Maintains the nftables rules for VIPs whose owner must not accept packets to their addresses. Runs on the notifier thread.
/// </summary>
internal sealed class AcceptFilter(CrashCleanupList vips, Notifier notifier, Nft nft, KernelStateMonitor states)
{
    private const string Description = $"nftables table {AcceptScript.Table}";

    private static readonly TimeSpan ClosingDelay = TimeSpan.FromMicroseconds(RedundancyMachine.MaxHandoverTime) + TimeSpan.FromSeconds(1);

    private IPAddress[] _denied = [];       // the addresses that the active rules block
    private bool _hasRules;

    /// <summary>Updates the rules to match the open VIPs.</summary>
    public bool TryApply()
    {
        IPAddress[] denied =
            [.. vips.OpenVips.Where(CrashCleanupList.RejectsPackets).SelectMany(vip => vip.Addresses).Select(prefix => prefix.Address)];
        if (denied.SequenceEqual(_denied))
        {
            states.ReportFeature(KernelFeature.Accept, null);
            return true;
        }

        _hasRules = true;
        if (AcceptScript.TryApply(nft, denied, out var failure))
        {
            _denied = denied;
            UpdateDriftMonitor();
            states.ReportFeature(KernelFeature.Accept, null);
            return true;
        }

        notifier.Log(RedundancyLog.AcceptRulesRejected, failure.Trim());
        states.ReportFeature(KernelFeature.Accept, nft.AddVersions(Nft.FirstLine(failure)));
        return false;
    }

    /// <summary>
    /// Schedules the removal of a closed VIP's rules. The removal is delayed until the VIP's addresses have been removed.
    /// </summary>
    public void ScheduleUpdate()
    {
        if (_hasRules)
            notifier.Delay(ClosingDelay, () => _ = TryApply());
    }

    /// <summary>Removes rules left by a previous run.</summary>
    public void RemoveLeftovers() => AcceptScript.Clear(nft);

    /// <summary>Removes the rules when the engine stops.</summary>
    public void Clear()
    {
        if (_hasRules)
            AcceptScript.Clear(nft);
    }

    private void UpdateDriftMonitor()
    {
        if (_denied.Length == 0 || nft.OwnsTables)
        {
            states.Remove(Description);
        }
        else
        {
            states.Add(
                new KernelState(
                    Description,
                    () => nft.HasTable("inet", AcceptScript.Table),
                    () => AcceptScript.TryApply(nft, _denied, out var failure) ? null : failure.Trim()));
        }
    }
}
