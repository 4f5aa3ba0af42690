using HaActors.Host.Config.Values;

namespace HaActors.Host.Import.Keepalived;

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

        // keepalived.conf(5): nopreempt has no effect with state MASTER. With nopreempt and state BACKUP, the current owner keeps the
        // address and no node is preferred.
        instance.Consume("nopreempt", 1);
        if (!isMaster && instance.Inner.LastOrDefault(inner => inner.Keyword is "preempt" or "nopreempt")?.Keyword == "nopreempt")
            vip.Set("preempt", "false");
        if (at is null || vip.Has("preempt"))
            return;
        if (site.Home(instance.Head[1]) is { } shared && Names.IsNodeName(shared))
        {
            vip.SetQuoted("home", shared);
        }
        else if (isMaster)
        {
            vip.SetQuoted("home", GetLocalNodeName(global));
            warnings.AddNeedsAction(at, $"{at}",
                $"imported as home = {GetLocalNodeName(global)}. Check that this is the ha.node.name of this machine.");
        }
        else
        {
            warnings.AddNeedsAction(at, $"{at}", "set home to the name of the node that had the highest priority.");
        }

        ha.GetOrAddBlock("placement").Set("return-home", "true");
    }

    /// <summary>
    /// Returns the local node's name: the router_id if it can be a host name (it has no underscore), otherwise this machine's host name. In
    /// HaActors, a node's name defaults to its host name.
    /// </summary>
    private static string GetLocalNodeName(KeepalivedGlobals global) =>
        Names.IsNodeName(global.RouterId) && !global.RouterId.Contains('_') ? global.RouterId : Environment.MachineName;
}
