using HaActors.Net.Link;
using HaActors.Net.Link.Nftables;
using HaActors.Net.Model.Vips;

namespace HaActors.Net.Redundancy.Runtime.Addresses;

/// <summary>The open VIPs, and the items that the crash guard must clean up for them. Thread-safe.</summary>
internal sealed class CrashCleanupList(Notifier notifier, Nft nft)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, VipSettings> _open = [];
    private readonly Dictionary<string, string[]> _links = [];      // guard items, by VIP
    private string[] _routing = [];
    private CrashGuard? _guard;
    private bool _isUpdatePending;

    /// <summary>How many VIPs are open.</summary>
    public int Count
    {
        get
        {
            lock (_gate)
                return _open.Count;
        }
    }

    public VipSettings[] OpenVips
    {
        get
        {
            lock (_gate)
                return [.. _open.Values];
        }
    }

    public static bool RejectsPackets(VipSettings vip) => vip is { Accept: false, IsAddressOwner: false };

    /// <param name="keptOpen">See <see cref="RedundancyOptions.KeptOpen"/>.</param>
    public void StartGuard(int keptOpen)
    {
        _guard = CrashGuard.TryStart(out var missing, keptOpen);
        if (missing is not null)
            notifier.Log(RedundancyLog.NoCrashGuard, missing);
    }

    public bool Contains(VipSettings vip)
    {
        lock (_gate)
            return _open.GetValueOrDefault(vip.Name) == vip;
    }

    public void Add(VipSettings vip)
    {
        lock (_gate)
            _open[vip.Name] = vip;
        ScheduleGuardUpdate();
    }

    public void Rename(string vip, string name)
    {
        lock (_gate)
        {
            if (_open.Remove(vip, out var settings))
                _open[name] = settings with { Name = name };
            if (_links.Remove(vip, out var items))
                _links[name] = items;
        }
    }

    public void Remove(string vip)
    {
        lock (_gate)
            _open.Remove(vip);
        ScheduleGuardUpdate();
    }

    /// <summary>Sets the cleanup items for the link of a VIP with a virtual MAC.</summary>
    public void SetLink(string vip, IEnumerable<string> items)
    {
        lock (_gate)
            _links[vip] = [.. items];
        ScheduleGuardUpdate();
    }

    /// <summary>Sets the cleanup items for routes and rules, and sends new ones to the guard now. Notifier thread only.</summary>
    public void SetRouting(IEnumerable<string> items)
    {
        var before = _routing;
        _routing = [.. items];
        if (_routing.Except(before).Any())
            _guard?.SetCleanupItems(BuildGuardItems());
    }

    /// <summary>Sends the current cleanup list to the guard. Consecutive changes are coalesced.</summary>
    private void ScheduleGuardUpdate()
    {
        lock (_gate)
        {
            if (_guard is null || _isUpdatePending)
                return;
            _isUpdatePending = true;
        }

        notifier.Post(() => _guard!.SetCleanupItems(BuildGuardItems()));
    }

    /// <summary>Stops the guard on a normal shutdown.</summary>
    public void StopGuard() => _guard?.Dispose();

    private string[] BuildGuardItems()
    {
        lock (_gate)
        {
            _isUpdatePending = false;
            // If the nftables tables are owned by this process, the kernel removes them when it exits, so the crash guard does not have to
            // remove them.
            string[] rules = nft.OwnsTables
                ? []
                : [.. _open.Values.Any(RejectsPackets) ? [$"inet:{AcceptScript.Table}"] : Array.Empty<string>(), $"arp:{ArpScript.Table}"];
            var links = _links.Values.SelectMany(items => items).Distinct();
            return [.. _open.Values.SelectMany(CrashGuard.AddressItems), .. links, .. rules, .. _routing];
        }
    }
}
