using System.Runtime.InteropServices;
using HaActors.Net.Link.Netlink;

namespace HaActors.Net.Link.Routing;

/// <summary>A routing rule as rtnetlink carries it, from a request or from a dump (linux/fib_rules.h).</summary>
internal sealed class KernelRule
{
    private readonly (string From, string To, string Input, string Output, uint Mark, uint MarkMask) _selectors;
    private readonly (byte Action, uint Table) _target;
    private readonly (bool IsInverted, uint SuppressedLength) _options;

    /// <param name="body">struct fib_rule_hdr and the attributes. A dump omits some that have their default, and adds others.</param>
    public KernelRule(ReadOnlySpan<byte> body)
    {
        Body = body.ToArray();
        Priority = ReadNumber(RoutingMessage.Priority);
        _selectors = (
            ReadPrefix(RoutingMessage.Source, length: body[2]), ReadPrefix(RoutingMessage.Destination, length: body[1]),
            ReadBytes(RoutingMessage.InputName), ReadBytes(RoutingMessage.OutputName),
            ReadNumber(RoutingMessage.Mark), ReadNumber(RoutingMessage.MarkMask));
        _target = (body[7], ReadNumber(RoutingMessage.Table));
        _options = (
            (MemoryMarshal.Read<uint>(body[8..]) & RoutingMessage.Invert) != 0,
            ReadNumber(RoutingMessage.SuppressPrefixLength, absent: uint.MaxValue));
    }

    public byte[] Body { get; }

    public uint Priority { get; }

    public bool IsSame(KernelRule other) =>
        (Priority, _selectors, _target, _options) == (other.Priority, other._selectors, other._target, other._options);

    /// <summary>False if a request to delete this rule certainly spares the other one, which has the same priority.</summary>
    public bool MayDelete(KernelRule other) => _target == other._target
        && (_selectors.From.Length == 0 || _selectors.From == other._selectors.From)
        && (_selectors.To.Length == 0 || _selectors.To == other._selectors.To);

    private ReadOnlySpan<byte> Find(ushort type) => NetlinkMessage.FindAttribute(Body.AsSpan(RoutingMessage.FixedSize), type);

    private uint ReadNumber(ushort type, uint absent = 0) =>
        Find(type) is { Length: sizeof(uint) } value ? MemoryMarshal.Read<uint>(value) : absent;

    private string ReadBytes(ushort type) => Convert.ToHexString(Find(type));

    private string ReadPrefix(ushort type, byte length) => length == 0 ? "" : $"{ReadBytes(type)}/{length}";
}
