using System.Runtime.InteropServices;
using HaActors.Net.Link.Netlink;
using HaActors.Net.Model.Vips;
using HaActors.Net.Native;
using HaActors.Net.Native.Network;

namespace HaActors.Net.Link.Routing;

/// <summary>
/// Adds and removes routing rules, and trusts only a dump. The kernel compares a request loosely: it ignores <c>not</c>, and takes an
/// omitted selector for a wildcard. It thus reports a wide rule as existing beside a narrow one, and deletes the first rule of which the
/// request is a part. Not thread-safe.
/// </summary>
/// <param name="submit">Sends the buffer up to the given end, and returns 0 or errno.</param>
internal sealed class KernelRules(NetlinkSocket socket, byte[] buffer, Func<int, int> submit)
{
    private readonly RoutingMessage _message = new(buffer);

    // This program's rules in the kernel's order, by whether they are IPv6.
    private readonly Dictionary<bool, List<KernelRule>> _dumps = [];

    /// <summary>Discards the last dump, because another program may have changed the rules.</summary>
    public void Refresh() => _dumps.Clear();

    public RoutingResult Add(VipRule rule, uint table)
    {
        var wanted = Encode(rule, table);
        try
        {
            if (Dump(rule.IsV6).Exists(wanted.IsSame))
                return default;
            var errno = Send(RoutingMessage.NewRule, wanted);
            if (errno != 0)
                return new(IsAdded: false, Marshal.GetPInvokeErrorMessage(errno));
            if (Dump(rule.IsV6).Exists(wanted.IsSame))
                return new(IsAdded: true);

            // Each further attempt would add another copy.
            Send(RoutingMessage.DeleteRule, wanted);
            return new(IsAdded: false, "the kernel does not store it as written");
        }
        catch (LinuxException error)
        {
            return new(IsAdded: false, error.Message);
        }
    }

    public void Remove(VipRule rule, uint table)
    {
        var unwanted = Encode(rule, table);
        List<KernelRule> group;
        try
        {
            group = Dump(rule.IsV6).FindAll(each => each.Priority == unwanted.Priority);
        }
        catch (LinuxException)
        {
            return;     // the kernel has no rules of this family
        }

        var earlier = group.Take(group.FindLastIndex(unwanted.IsSame));
        if (!earlier.Any(each => !unwanted.IsSame(each) && unwanted.MayDelete(each)))
        {
            group.FindAll(unwanted.IsSame).ForEach(each => Send(RoutingMessage.DeleteRule, each));
            return;
        }

        // Only the first rule of a priority can be deleted for certain. Copies of those that stay go to the end first, in their order.
        foreach (var staying in group.Where(each => !unwanted.IsSame(each)))
            Send(RoutingMessage.NewRule, staying);
        group.ForEach(each => Send(RoutingMessage.DeleteRule, each));
    }

    private KernelRule Encode(VipRule rule, uint table) =>
        new(buffer.AsSpan(0, _message.Write(rule, table))[NetlinkMessage.HeaderSize..]);

    private List<KernelRule> Dump(bool isV6)
    {
        if (_dumps.TryGetValue(isV6, out var known))
            return known;
        List<KernelRule> rules = [];
        NetlinkDump.Read(socket, buffer, _message.WriteRuleDump(isV6), RoutingMessage.NewRule, "RTM_GETRULE", body =>
        {
            if (NetlinkMessage.FindAttribute(body[RoutingMessage.FixedSize..], RoutingMessage.Protocol) is [RoutingMessage.Origin])
                rules.Add(new KernelRule(body));
        });
        return _dumps[isV6] = rules;
    }

    private int Send(ushort type, KernelRule rule)
    {
        Refresh();
        return submit(_message.WriteBody(type, type == RoutingMessage.NewRule ? NetlinkMessage.Create : 0, rule.Body));
    }
}
