using System.Collections.Immutable;
using System.Net;
using HaActors.Config.Syntax;
using HaActors.Net.Files;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Limits;

namespace HaActors.Config.Routing;

/// <summary>Reads <c>ha.clients</c>: networks, and files of networks.</summary>
internal static class NetworkListReader
{
    /// <summary>Describes the input that <see cref="Networks.Parse"/> accepts.</summary>
    public const string SyntaxMessage = "must be an address or a network such as 10.0.0.0/8, with no host bits set";

    /// <summary>Describes the input that <see cref="TryParseLine"/> accepts.</summary>
    public const string LineMessage =
        "must be an address or a network such as 10.0.0.0/8. Convert a range FIRST-LAST to networks, and remove any leading zeros";

    // Limits the errors reported per file, so that specifying the wrong file does not produce one error per line.
    private const int MaxErrorsPerFile = 10;

    public static ClientLists Read(Section section)
    {
        var lists = new ClientLists(ReadNetworks(section, "allowed"), ReadNetworks(section, "banned"))
        {
            TrustedProxies = ReadNetworks(section, "trusted-proxies"),
        };
        section.RejectUnknownKeys();
        return lists;
    }

    /// <summary>Reads a frontend's <c>accept-proxy-from</c>. A default applies only to the frontends with <c>accept-proxy</c>.</summary>
    public static ImmutableArray<IPNetwork>? ReadProxySenders(Section frontend)
    {
        const string Key = "accept-proxy-from";
        if (frontend.Find(Key) is not { } value)
            return null;
        var acceptsProxy = frontend.GetBool("accept-proxy");
        if (!acceptsProxy && value.Path.StartsWith("ha.frontends.", StringComparison.Ordinal))
            frontend.Reading.Fail(value, "needs accept-proxy = on");
        if (frontend.GetList(Key).IsEmpty)
            frontend.Reading.Fail(value, "must list an address, a network or a file. To admit every peer, delete the line");
        var senders = ReadNetworks(frontend, Key);
        return acceptsProxy ? senders : null;
    }

    /// <summary>Reads a list of networks and of files that list networks.</summary>
    public static ImmutableArray<IPNetwork> ReadNetworks(Section section, string key)
    {
        var networks = ImmutableArray.CreateBuilder<IPNetwork>();
        foreach (var entry in section.GetList(key))
        {
            if (entry.Text.StartsWith('/'))
                ReadFile(section.Reading, entry, networks);
            else if (Networks.Parse(entry.Text) is { } network)
                networks.Add(network);
            else
                section.Reading.Fail(entry, SyntaxMessage + ", or the path of a file that lists networks");
        }

        return networks.ToImmutable();
    }

    /// <summary>Parses a line of a file. Published lists often name the owner of a network after '#' or ';'.</summary>
    /// <returns>False if the line is invalid. A comment is valid, and has no network.</returns>
    public static bool TryParseLine(string line, out IPNetwork? network)
    {
        var text = line.Split(['#', ';'], 2)[0].Trim();
        network = Networks.ParseListEntry(text);
        return network is not null || text.Length == 0;
    }

    private static void ReadFile(ConfigReadContext reading, ConfigScalar file, ImmutableArray<IPNetwork>.Builder networks)
    {
        reading.RecordList(file.Path, file.Text);
        var errors = 0;
        foreach (var line in reading.ReadFile(file, name => InputFile.ReadLines(name)) ?? [])
        {
            if (!TryParseLine(line.Text, out var network) && ++errors <= MaxErrorsPerFile)
                reading.Fail(file.Path, line.Text, LineMessage, $"{file.Text}:{line.Number}");
            if (network is not null)
                networks.Add(network.Value);
        }
    }
}
