using System.Collections.Immutable;
using HaActors.Net.Link;
using HaActors.Net.Link.Routing;
using HaActors.Net.Model.Vips;
using HaActors.Net.Status;

namespace HaActors.Net.Redundancy.Runtime.Addresses;

/// <summary>
/// Keeps the routes and rules of the VIPs that this node owns in the kernel. An entry that several VIPs name stays until the last of them
/// has left. A failure never affects the election. Notifier thread only.
/// </summary>
/// <param name="guard">Receives the entries that a crash must remove, before they are added.</param>
internal sealed class VipRouting(IKernelRouting kernel, RedundancyOptions options, Action<IEnumerable<string>> guard)
{
    private readonly Dictionary<string, OpenVip> _vips = [];
    private readonly Dictionary<RoutingEntry, Outcome> _entries = [];
    private List<RoutingEntry> _inherited = [];
    private HashSet<string> _warned = [];

    /// <summary>The entries that are wanted now, for <see cref="Inherit"/> in the next program.</summary>
    public string[] Export() => [.. _entries.Keys.Select(entry => $"{entry}")];

    /// <summary>Keeps the entries of the previous program until <see cref="EndInheritance"/>.</summary>
    public void Inherit(IEnumerable<string> entries)
    {
        _inherited = [.. entries.Select(RoutingEntry.Parse)];
        Update([]);
    }

    /// <summary>Call it once the inherited VIPs have reported their states.</summary>
    public void EndInheritance()
    {
        _inherited = [];
        Update([]);
    }

    public void Open(VipSettings settings)
    {
        var known = _vips.GetValueOrDefault(settings.Name);
        var vip = _vips[settings.Name] = new OpenVip([.. settings.Routes, .. settings.Rules], known?.IsOwned == true);
        if (vip.Entries.SequenceEqual(known?.Entries ?? []))
            return;

        // The crash guard of an earlier process may have been killed with it.
        Update(leftovers: known is null ? vip.Entries : []);
    }

    public void Rename(string vip, string name)
    {
        if (_vips.Remove(vip, out var known))
            _vips[name] = known;
    }

    /// <summary>A closing owner keeps its entries until it has handed the VIP over.</summary>
    public void Close(string vip)
    {
        if (_vips.GetValueOrDefault(vip) is { IsOwned: true } known)
            _vips[vip] = known with { IsClosing = true };
        else
            _vips.Remove(vip);
    }

    public void OnTransition(VipTransition transition)
    {
        var isOwned = transition.To == VipState.Master;
        if (!_vips.TryGetValue(transition.Vip, out var vip) || vip.IsOwned == isOwned)
            return;
        if (vip.IsClosing)
            _vips.Remove(transition.Vip);
        else
            _vips[transition.Vip] = vip with { IsOwned = isOwned };
        if (!vip.Entries.IsEmpty)
            Update([]);
    }

    /// <summary>Restores the entries that were removed, and repeats those that have failed.</summary>
    public void Check()
    {
        kernel.Refresh();
        foreach (var (name, entry) in ListWanted().DistinctBy(each => each.Entry))
        {
            var (before, result) = (_entries.GetValueOrDefault(entry), kernel.Add(entry));
            // A route fails for a moment while its source address is being restored.
            _entries[entry] = new Outcome(result.Error, IsLasting: result.Error is not null && before.Error is not null);
            if (result.IsAdded && before.Error is null)
                options.DriftEvents.Report(new KernelDriftEvents.Drift($"{entry} of VIP {name}", Error: null));
            if (_entries[entry].IsLasting && !before.IsLasting)
                RedundancyLog.RoutingNotAdded(options.Logger, name, entry, result.Error!);
        }

        ReportFailures();
    }

    private IEnumerable<(string Vip, RoutingEntry Entry)> ListWanted() =>
        _vips.Where(vip => vip.Value.IsOwned).SelectMany(vip => vip.Value.Entries, (vip, entry) => (vip.Key, entry));

    /// <summary>Adds before it removes, so that a changed route leaves no gap.</summary>
    /// <param name="leftovers">Entries to remove unless they are wanted, although this process has not added them.</param>
    private void Update(ImmutableArray<RoutingEntry> leftovers)
    {
        var wanted = ListWanted().Select(each => each.Entry).Union(_inherited).ToList();
        var obsolete = _entries.Keys.Union(leftovers).Except(wanted).Reverse().ToList();
        kernel.Refresh();
        guard(wanted.Concat(obsolete).Select(CrashGuard.RoutingItem));
        wanted.FindAll(entry => !_entries.ContainsKey(entry)).ForEach(Add);
        foreach (var entry in obsolete)
        {
            kernel.Remove(entry);
            _entries.Remove(entry);
            wanted.FindAll(entry.MayMatch).ForEach(Add);
        }

        ReportFailures();

        void Add(RoutingEntry entry) => _entries[entry] = new Outcome(kernel.Add(entry).Error, IsLasting: false);
    }

    private void ReportFailures()
    {
        HashSet<string> warned = [];
        foreach (var (name, vip) in _vips)
        {
            if (vip.Entries.Select(entry => DescribeFailure(name, vip, entry)).FirstOrDefault(text => text is not null) is not { } failure)
                continue;
            warned.Add(name);
            options.Problems?.Raise(ProblemKind.VipRoute, name, failure);
        }

        foreach (var name in _warned.Except(warned))
            options.Problems?.Clear(ProblemKind.VipRoute, name);
        _warned = warned;
    }

    // A node that does not own the VIP can only know that it lacks the name of a table.
    private string? DescribeFailure(string name, OpenVip vip, RoutingEntry entry)
    {
        if (!vip.IsOwned)
            return kernel.FindTableError(entry) is { } error ? $"could not add the {entry} of VIP {name} after a takeover: {error}" : null;
        var outcome = _entries.GetValueOrDefault(entry);
        return outcome.IsLasting ? $"cannot add the {entry} of VIP {name}: {outcome.Error}" : null;
    }

    private sealed record OpenVip(ImmutableArray<RoutingEntry> Entries, bool IsOwned, bool IsClosing = false);

    /// <param name="IsLasting">True if two attempts in a row have failed.</param>
    private readonly record struct Outcome(string? Error, bool IsLasting);
}
