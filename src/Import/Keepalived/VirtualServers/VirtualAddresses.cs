using System.Collections.Immutable;
using System.Net;

namespace HaActors.Import.Keepalived.VirtualServers;

/// <summary>The endpoints of a <c>virtual_server</c>: one address and port, or those of a <c>virtual_server_group</c>.</summary>
internal static class VirtualAddresses
{
    // The largest range that is expanded.
    private const int MaxAddresses = 256;

    /// <summary>Returns an empty list, after adding a warning, if no endpoint can be imported.</summary>
    public static ImmutableArray<string> Read(KeepalivedBlock server, ImmutableArray<KeepalivedBlock> all, ImportWarnings warnings)
    {
        var head = server.Head.Consume(3);
        if (server.ReadValue("protocol").ToUpperInvariant() is { Length: > 0 } protocol && protocol is not ("TCP" or "UDP"))
        {
            warnings.AddBlocker(head, $"not imported: protocol {protocol} is not supported. Keep IPVS for this service.");
            return [];
        }

        if (head[1] != "group")
            return ReadEndpoints(head, head[1], head[2], warnings);
        var group = all.FirstOrDefault(block => block.Keyword == "virtual_server_group" && block.Head[1] == head[2]);
        if (group is null)
            warnings.AddBlocker(head, "not imported: the virtual_server_group is not defined.");
        group?.Head.Consume(2);
        return [.. group?.Inner.SelectMany(line => ReadEndpoints(line.Head.Consume(2), line.Keyword, line.Head[1], warnings)) ?? []];
    }

    private static ImmutableArray<string> ReadEndpoints(Statement at, string text, string port, ImportWarnings warnings)
    {
        if (ushort.TryParse(port, out var number) && number > 0 && ExpandRange(text) is { IsEmpty: false } addresses)
            return [.. addresses.Select(address => new IPEndPoint(address, number).ToString())];
        warnings.AddBlocker(at, "not imported: a frontend needs an address and a port. Define a frontend for each service.");
        return [];
    }

    /// <summary>Expands <c>192.0.2.1</c> or the inclusive range <c>192.0.2.1-10</c>.</summary>
    private static ImmutableArray<IPAddress> ExpandRange(string text)
    {
        var parts = text.Split('-');
        if (!IPAddress.TryParse(parts[0], out var first))
            return [];
        if (parts.Length == 1)
            return [first];
        var bytes = first.GetAddressBytes();
        if (bytes.Length != 4
            || !byte.TryParse(parts[1].Split('.')[^1], out var last)
            || last < bytes[3]
            || last - bytes[3] >= MaxAddresses)
        {
            return [];
        }

        return
        [
            .. Enumerable.Range(bytes[3], last - bytes[3] + 1).Select(host => new IPAddress([bytes[0], bytes[1], bytes[2], (byte)host])),
        ];
    }
}
