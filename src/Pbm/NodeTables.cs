using System.Text.Json;

namespace HaActors.Pbm;

/// <summary>What a node shows, as rows of texts by the names of their columns.</summary>
internal sealed class NodeTables(NodeAddress node)
{
    /// <param name="palette">One with a command <c>show</c>.</param>
    /// <exception cref="NodeUnreachableException">It gives no table.</exception>
    public async Task<IReadOnlyList<IReadOnlyDictionary<string, string>>> ReadAsync(string palette)
    {
        var (status, output, error) = await OrderAsync(palette, "show", "-o", "json").ConfigureAwait(false);
        if (status != ExitStatus.Success)
            throw new NodeUnreachableException(error);
        using var json = JsonDocument.Parse(output);
        return [.. json.RootElement.EnumerateArray().Select(row => row.EnumerateObject().ToDictionary(cell => cell.Name, cell => cell.Value.ToString()))];
    }

    /// <summary>Runs a command and keeps what it prints.</summary>
    public async Task<(int Status, string Output, string Error)> OrderAsync(params string[] words)
    {
        using var output = new StringWriter();
        using var error = new StringWriter();
        var status = await new Session(node, output, error).RunAsync(words).ConfigureAwait(false);
        return (status, output.ToString().Trim(), error.ToString().Trim());
    }

    /// <summary>Names that exist now for an argument of a command.</summary>
    /// <param name="argument">vip, node, backend or server; of others it knows none.</param>
    public async Task<IReadOnlyList<string>> NamesAsync(string argument)
    {
        var (palette, column) = argument switch
        {
            "vip" => ("vip", "name"),
            "node" or "lose" or "drain" or "join" => ("node", "name"),
            "backend" or "server" => ("lb", argument),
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
