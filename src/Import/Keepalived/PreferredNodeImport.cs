using HaActors.Config.Values;

namespace HaActors.Import.Keepalived;

/// <summary>
/// Imports an instance's preferred node. In keepalived this is the node with the highest priority, usually with <c>state MASTER</c>, which
/// takes the addresses back when it returns. It becomes <c>home</c> with <c>placement.return-home</c>.
/// </summary>
internal static class PreferredNodeImport
{
    public static void Write(
        HoconBlock ha, HoconBlock vip, KeepalivedBlock instance, KeepalivedGlobals global, KeepalivedClusterConfig site,
        ImportWarnings warnings)
    {
        var state = InitialState.Read(instance, warnings);

        // Even at priority 255, keepalived adds and removes the addresses itself, so such an instance is not an address owner in the sense
        // of RFC 9568.
        var isMaster = state.IsMaster || state.Priority == InitialState.OwnerPriority;
        var at = (instance.FindLast("state") ?? instance.FindLast("priority"))?.Head;
        if (at is not null && state.Priority == InitialState.OwnerPriority)
        {
            warnings.AddDifference(at, "priority 255 becomes at most 254, so the node does not take the VIP immediately at start, "
                + "and never preempts keepalived at 254. Lower that peer's priority.");
        }

        // keepalived.conf(5): nopreempt has no effect with state MASTER. With nopreempt and state BACKUP, the current owner keeps the
        // address and no node is preferred. Strict mode changes the state to BACKUP unless the priority is 255.
        instance.Consume("nopreempt", 1);
        var mustPreempt = global.IsStrict(instance) ? state.Priority == InitialState.OwnerPriority : isMaster;
        if (instance.Inner.LastOrDefault(inner => inner.Keyword is "preempt" or "nopreempt") is { Keyword: "nopreempt", Head: var line })
        {
            if (mustPreempt)
            {
                warnings.AddNeedsAction(line, "not imported: keepalived ignores this setting with state MASTER or priority 255. "
                    + "Set preempt = false if you want no failback.");
            }
            else
            {
                vip.Set("preempt", "false");
            }
        }

        if (at is null || vip.Has("preempt"))
            return;
        if (site.Home(instance.Head[1]) is { } shared && Names.IsNodeName(shared))
        {
            vip.SetQuoted("home", shared);
        }
        else if (isMaster)
        {
            vip.SetQuoted("home", Environment.MachineName);
            vip.Comment("home", "The node that the VIP returns to. It is the host name of the machine that ran the import.");
        }
        else if (site.OtherHome is { } other)
        {
            vip.SetQuoted("home", other);
        }
        else
        {
            warnings.AddOnce(at, $"{at}", "the file does not name the machine with the highest priority, so the VIP does not return there. "
                + "For failback, import again with --home HOSTNAME, or set home in the VIP.");
        }

        ha.GetOrAddBlock("placement").Set("return-home", "true");
    }

    /// <summary>Makes <c>--home</c> the home of all VIPs if no instance has left room for it, as when both files say MASTER.</summary>
    public static void ApplyUnusedHome(HoconBlock ha, string home, ImportWarnings warnings)
    {
        var vips = ha.EntriesOf("vips").ConvertAll(vip => vip.Block!);
        if (vips.Count == 0 || vips.Exists(vip => vip.GetValue("home").Trim('"') == home))
            return;

        vips.ForEach(vip => vip.SetQuoted("home", home));
        if (vips.TrueForAll(vip => vip.Has("preempt")))
            warnings.Notices.Add($"{home} is the home, but with nopreempt a running owner keeps the VIP. For failback, remove preempt.");
        else
            ha.GetOrAddBlock("placement").Set("return-home", "true");
    }

    /// <summary>Reports that the cluster distributes VIPs over the nodes, which takes precedence over <c>home</c>.</summary>
    public static void ReportBalancing(HoconBlock vips, Statement at, ImportWarnings warnings)
    {
        var homes = vips.Keys.Select(name => (Name: name, Vip: vips.GetOrAddBlock(name)))
            .DistinctBy(each => each.Vip.Has("together") ? $"group {each.Vip.GetValue("together")}" : each.Name)
            .Select(each => each.Vip.GetValue("home")).ToArray();
        if (homes.Length < 2)
            return;
        const string Text = "the cluster distributes VIPs evenly over the nodes, even if they have the same home. "
            + "Set together on VIPs that must stay on one node.";
        if (homes.CountBy(home => home).Any(count => count is { Key.Length: > 0, Value: > 1 }))
            warnings.AddChanged(at, "several instances prefer one node", Text);
        else
            warnings.AddDifference(at, Text);
    }
}
