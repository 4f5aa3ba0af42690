using System.Net;
using System.Net.Sockets;
using HaActors.Config.Syntax;
using HaActors.Config.Values;
using HaActors.Net.Model;

namespace HaActors.Config.Nodes;

/// <summary>Reads <c>ha.node</c>.</summary>
internal static class NodeReader
{
    private static readonly TimeSpan OneHour = TimeSpan.FromHours(1);

    public static (NodeSettings Node, TimeSpan ShutdownTimeout) Read(
        Section section, string hostName, Interfaces interfaces, IReadOnlySet<IPAddress> vipAddresses)
    {
        var name = section.GetScalar("name");
        if (name is { Text.Length: > 0 } && !Names.IsNodeName(name.Text))
            section.Reading.Fail(name, Names.NodeRule);
        var interfaceName = section.GetScalar("interface");
        if (interfaceName is not null && !Names.IsInterfaceName(interfaceName.Text))
            section.Reading.Fail(interfaceName, Names.InterfaceRule);
        var node = new NodeSettings(
            name is { Text.Length: > 0 } ? name.Text : hostName,
            interfaceName?.Text ?? "",
            ReadAddress(section, interfaceName, interfaces, vipAddresses),
            section.GetInt("weight", 0, 1000))
        {
            BufferSize = section.GetInt("bufsize", NodeSettings.MinBufferSize, NodeSettings.MaxBufferSize),
            SilenceGrace = section.GetDuration("silence-grace", TimeSpan.Zero, OneHour),
            TicketKeyRotation = section.GetDuration("ticket-key-rotation", TimeSpan.FromSeconds(1), NodeSettings.MaxTicketKeyRotation),
            Http2MemoryMegabytes = section.GetInt("http2-memory-mb", 0, 65536),
            MemoryBudgetMegabytes = GetIntOrZero(section, "memory-budget-mb", 16, 1 << 20),
            MaxDescriptors = GetIntOrZero(section, "max-descriptors", 512, 1 << 30),
            Threads = section.GetInt("threads", 0, 64),
        };
        if (section.Find("http-silence-grace") is not null && section.GetScalar("http-silence-grace") is { } httpGrace)
        {
            var limit = $"; the upper limit is {section.Path}.silence-grace";
            node = node with { HttpSilenceGrace = section.GetDuration(httpGrace, TimeSpan.Zero, node.SilenceGrace, limit) };
        }

        var shutdownTimeout = section.GetDuration("shutdown-timeout", TimeSpan.FromSeconds(1), OneHour);
        section.RejectUnknownKeys();
        return (node, shutdownTimeout);
    }

    private static int GetIntOrZero(Section section, string key, int min, int max)
    {
        var value = section.GetInt(key, 0, max);
        if (value > 0 && value < min)
            section.Reading.Fail(section.GetScalar(key)!, $"must be 0 or at least {min}");
        return value;
    }

    private static IPAddress ReadAddress(
        Section section, ConfigScalar? interfaceName, Interfaces interfaces, IReadOnlySet<IPAddress> vipAddresses)
    {
        var scalar = section.GetScalar("address");
        if (scalar is null or { Text.Length: 0 })
        {
            return interfaceName is not null && Names.IsInterfaceName(interfaceName.Text) && !section.Reading.IsOffline
                ? FindInterfaceAddress(section, interfaceName, interfaces, vipAddresses)
                : IPAddress.None;
        }

        var isAddress = Endpoints.TryParseIPv4(scalar.Text, out var address) || Endpoints.TryParseIPv6(scalar.Text, out address);
        if (isAddress && Subnets.IsNodeAddress(address))
            return address;
        section.Reading.Fail(scalar, "must be an address of this machine, such as 10.0.0.11 or \"2001:db8::11\", and not link-local");
        return IPAddress.None;
    }

    private static IPAddress FindInterfaceAddress(
        Section section, ConfigScalar interfaceName, Interfaces interfaces, IReadOnlySet<IPAddress> vipAddresses)
    {
        // Skip VIP addresses when choosing the node's address, because an earlier process that was killed may have left them on the
        // interface.
        var own = interfaces.AddressesOf(interfaceName.Text, AddressFamily.InterNetwork)
            .Select(p => p.Address)
            .FirstOrDefault(a => !vipAddresses.Contains(a));
        if (own is not null)
            return own;
        if (interfaceName.Text == "lo" && !interfaces.Has("lo"))
            return IPAddress.Loopback;
        if (interfaces.Has(interfaceName.Text))
        {
            section.Reading.Fail(
                $"{section.Path}.address",
                null,
                $"must be given: interface {interfaceName.Text} has no IPv4 address of its own",
                interfaceName.Source);
        }
        else
        {
            section.Reading.Fail(
                interfaceName,
                $"must be an interface of this machine, which has {interfaces.NameList}; for another machine, "
                + $"give {section.Path}.address as well");
        }

        return IPAddress.None;
    }
}
