using System.Net;
using System.Runtime.InteropServices;
using HaActors.Net.Link.Netlink;
using HaActors.Net.Model.Vips;
using HaActors.Net.Native;
using HaActors.Net.Native.Network;

namespace HaActors.Net.Link.Routing;

/// <summary>The outcome of adding a route or rule. The default value means that it existed already.</summary>
/// <param name="Error">Why the kernel does not have it; null if it does.</param>
internal readonly record struct RoutingResult(bool IsAdded, string? Error = null);

/// <summary>The kernel's routes and rules.</summary>
internal interface IKernelRouting
{
    /// <summary>Call it before a series of changes, which then shares one reading of the kernel's rules.</summary>
    void Refresh();

    /// <summary>Returns why this machine cannot use an entry's table, or null.</summary>
    string? FindTableError(RoutingEntry entry);

    /// <summary>Adds an entry unless it exists. A route is added as by <c>ip route prepend</c>.</summary>
    RoutingResult Add(RoutingEntry entry);

    /// <summary>Removes an entry if this program has added it, and possibly those that it <see cref="RoutingEntry.MayMatch"/>.</summary>
    void Remove(RoutingEntry entry);
}

/// <summary>
/// Implements <see cref="IKernelRouting"/> with rtnetlink. The kernel rejects a duplicate route, so adding one again also verifies
/// it, without reading a table that may hold all routes of the Internet. Not thread-safe.
/// </summary>
internal sealed class KernelRouting : IKernelRouting, IDisposable
{
    // IP6_RT_PRIO_USER, which the kernel uses in place of the metric 0.
    private const uint DefaultV6Metric = 1024;

    // One request can match all routes with its destination.
    private const int MaxDeletions = 1024;

    private readonly NetlinkSocket _socket = new();
    private readonly TableNames _tables = TableNames.OfSystem();
    private readonly byte[] _buffer = new byte[32 * 1024];
    private readonly RoutingMessage _message;
    private readonly KernelRules _rules;

    public KernelRouting()
    {
        _message = new RoutingMessage(_buffer);
        _rules = new KernelRules(_socket, _buffer, Submit);
        _socket.EnableDumpFilters();
    }

    public void Refresh() => _rules.Refresh();

    public string? FindTableError(RoutingEntry entry) => _tables.FindError(entry.Table);

    public RoutingResult Add(RoutingEntry entry)
    {
        if (_tables.Find(entry.Table) is not { } table)
            return new(IsAdded: false, TableNames.DescribeMissing(entry.Table));
        if (entry is VipRule rule)
            return _rules.Add(rule, table);
        var route = (VipRoute)entry;
        var errno = Send(route, table, isNew: true);
        return errno == Errno.Exists && route is { IsV6: true, Source: not null } ? VerifySource(route, table) : ToResult(errno);
    }

    public void Remove(RoutingEntry entry)
    {
        if (_tables.Find(entry.Table) is not { } table)
            return;
        if (entry is VipRule rule)
        {
            _rules.Remove(rule, table);
            return;
        }

        for (var count = 0; count < MaxDeletions; count++)
        {
            if (Send((VipRoute)entry, table, isNew: false) != 0)
                return;
        }
    }

    public void Dispose() => _socket.Dispose();

    private static RoutingResult ToResult(int errno) =>
        new(errno == 0, errno is 0 or Errno.Exists ? null : Marshal.GetPInvokeErrorMessage(errno));

    private static uint ReadNumber(ReadOnlySpan<byte> attributes, ushort type) =>
        NetlinkMessage.FindAttribute(attributes, type) is { Length: sizeof(uint) } value ? MemoryMarshal.Read<uint>(value) : 0;

    private static IPAddress ReadAddress(ReadOnlySpan<byte> attributes, ushort type) =>
        NetlinkMessage.FindAttribute(attributes, type) is { Length: 16 } value ? new IPAddress(value) : IPAddress.IPv6Any;

    /// <summary>
    /// IPv6 routes that differ only in their source count as duplicates. And when an address is removed, its routes stay without a source.
    /// </summary>
    private RoutingResult VerifySource(VipRoute route, uint table)
    {
        var (hasSource, hasLostSource) = (false, false);
        NetlinkDump.Read(_socket, _buffer, _message.WriteV6Dump(table), RoutingMessage.NewRoute, "RTM_GETROUTE", body =>
        {
            var attributes = body[RoutingMessage.FixedSize..];
            if (body[1] != route.Destination.Length || ReadNumber(attributes, RoutingMessage.Table) != table
                || !ReadAddress(attributes, RoutingMessage.Destination).Equals(route.Destination.Address)
                || ReadNumber(attributes, RoutingMessage.Priority) != (route.Metric > 0 ? route.Metric : DefaultV6Metric))
            {
                return;
            }

            // A route with several gateways shows only the source of the first.
            var source = ReadAddress(attributes, RoutingMessage.PreferredSource);
            hasSource |= source.Equals(route.Source) || !NetlinkMessage.FindAttribute(attributes, RoutingMessage.Multipath).IsEmpty;
            hasLostSource |= body[5] == RoutingMessage.Origin && source.Equals(IPAddress.IPv6Any);
        });
        if (hasSource)
            return default;
        if (!hasLostSource)
            return new(IsAdded: false, "the same route exists without this src; give the VIP's route a lower metric");
        Remove(route);
        return ToResult(Send(route, table, isNew: true));
    }

    /// <returns>0 or errno.</returns>
    private int Send(VipRoute route, uint table, bool isNew)
    {
        int? device = null;
        if (route.Device is { } name)
        {
            if (Submit(_message.WriteLinkQuery(name)) is var errno and not 0)
                return errno;
            // struct ifinfomsg of the reply: family, padding, type, index.
            device = MemoryMarshal.Read<int>(_buffer.AsSpan(NetlinkMessage.HeaderSize + 4));
        }

        return Submit(isNew
            ? _message.Write(RoutingMessage.NewRoute, NetlinkMessage.Create, route, table, device)
            : _message.Write(RoutingMessage.DeleteRoute, 0, route, table, device));
    }

    /// <summary>Sends the message in the buffer, and leaves the reply there.</summary>
    private int Submit(int end)
    {
        NetlinkMessage.End(_buffer, end);
        var errno = _socket.Send(_buffer.AsSpan(0, end));
        if (errno != 0)
            return errno;
        ReadOnlySpan<byte> reply = _buffer.AsSpan(0, Math.Max(0, _socket.Receive(_buffer)));
        if (!NetlinkMessage.TryReadNext(ref reply, out var type, out var body))
            return Errno.Again;
        return type == NetlinkMessage.Error ? NetlinkMessage.ReadErrno(body) : 0;
    }
}
