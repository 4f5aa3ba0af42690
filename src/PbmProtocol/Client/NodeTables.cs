using System.Text.Json;

namespace HaActors.PbmProtocol.Client;

/// <summary>Reads a node's tables as rows of strings, keyed by column name.</summary>
public sealed class NodeTables(NodeAddress node)
{
    /// <param name="palette">A command group (palette) that has a <c>show</c> command.</param>
    /// <exception cref="NodeUnreachableException">The node returned no table.</exception>
    public async Task<IReadOnlyList<IReadOnlyDictionary<string, string>>> ReadAsync(string palette)
    {
        var (status, output, error) = await RunCommandAsync(palette, "show", "-o", "json").ConfigureAwait(false);
        if (status != PbmStatus.Success)
            throw new NodeUnreachableException(error);
        using var json = JsonDocument.Parse(output);
        return
        [
            .. json.RootElement.EnumerateArray()
                .Select(row => row.EnumerateObject().ToDictionary(cell => cell.Name, cell => cell.Value.ToString())),
        ];
    }

    /// <summary>Runs a command and captures its output.</summary>
    /// <param name="words">The group, the command, and then alternating switches and values.</param>
    public async Task<(int Status, string Output, string Error)> RunCommandAsync(params string[] words)
    {
        using var output = new StringWriter();
        using var error = new StringWriter();
        var status = await new NodeClient(node, output, error).RunAsync(words[0], words[1], words[2..]).ConfigureAwait(false);
        return (status, output.ToString().Trim(), error.ToString().Trim());
    }

    /// <summary>Lists the existing names for a command argument.</summary>
    /// <param name="argument">vip, node, backend, server, site or host. Returns none for unknown arguments.</param>
    public async Task<IReadOnlyList<string>> ListNamesAsync(string argument)
    {
        var (palette, column) = argument switch
        {
            "vip" => ("vip", "name"),
            "node" or "lose" or "drain" or "join" => ("node", "name"),
            "backend" or "server" => ("lb", argument),
            "site" => ("site", "site"),
            "host" => ("server", "address"),
            _ => ("", ""),
        };
        try
        {
            return palette.Length == 0 ? [] : [.. (await ReadAsync(palette).ConfigureAwait(false)).Select(row => row[column]).Distinct()];
        }
        catch (NodeUnreachableException)
        {
            return [];
        }
    }
}
