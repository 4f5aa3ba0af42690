using System.Collections.Immutable;
using System.Net;
using HaActors.Config.Syntax;
using HaActors.Net.Model;
using HaActors.Net.Proxy.Limits;

namespace HaActors.Config.Routing;

/// <summary>Reads <c>ha.clients</c>: networks, and files of networks.</summary>
internal static class NetworkListReader
{
    /// <summary>Describes the input that <see cref="Networks.Parse"/> accepts.</summary>
    public const string SyntaxMessage = "must be an address or a network such as 10.0.0.0/8, with no host bits set";

    // Limits the errors reported per file, so that specifying the wrong file does not produce one error per line.
    private const int MaxErrorsPerFile = 10;

    public static ClientLists Read(Section section)
    {
        var lists = new ClientLists(ReadNetworks(section, "allowed"), ReadNetworks(section, "banned"));
        section.RejectUnknownKeys();
        return lists;
    }

    private static ImmutableArray<IPNetwork> ReadNetworks(Section section, string key)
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

    private static void ReadFile(ConfigReadContext reading, ConfigScalar file, ImmutableArray<IPNetwork>.Builder networks)
    {
        try
        {
            reading.RecordFile(file.Path, file.Text);
            var (number, errors) = (0, 0);
            foreach (var line in File.ReadLines(file.Text))
            {
                number++;
                // Strip comments. Published network lists often add the network's owner after a '#' or ';'.
                var text = line.Split(['#', ';'], 2)[0].Trim();
                if (text.Length == 0)
                    continue;
                if (Networks.Parse(text) is { } network)
                    networks.Add(network);
                else if (++errors <= MaxErrorsPerFile)
                    reading.Fail(file.Path, text, SyntaxMessage, $"{file.Text}:{number}");
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            reading.Fail(file, $"must be a readable file: {error.Message}");
        }
    }
}
