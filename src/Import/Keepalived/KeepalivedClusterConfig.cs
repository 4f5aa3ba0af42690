using System.Collections.Immutable;

namespace HaActors.Import.Keepalived;

/// <summary>
/// A keepalived file and the machines that it is for. A file with conditions (<c>@main priority 110</c>) serves several machines. Such a
/// file is read as the local machine would read it. If no condition names the local machine, the file is read as the first named machine
/// would read it.
/// </summary>
/// <param name="Home">
/// Returns the machine on which an instance has its highest priority, or null if the file is for a single machine.
/// </param>
internal sealed record KeepalivedClusterConfig(ImmutableArray<KeepalivedBlock> Blocks, Func<string, string?> Home)
{
    // Keywords that may differ between machines without causing a warning: either HaActors nodes share the setting, or the importer reads
    // its value for every machine.
    private static readonly string[] IgnoredPerMachineKeywords =
        ["router_id", "unicast_src_ip", "mcast_src_ip", "priority", "state", "}", "{"];

    /// <summary>The value of <c>--home</c>: the preferred node of the instances that are not MASTER in this file.</summary>
    public string? OtherHome { get; init; }

    public static KeepalivedClusterConfig Read(string file, string text, ImportWarnings warnings)
    {
        var hostName = Environment.MachineName.Split('.')[0];
        var lines = KeepalivedPreprocessor.Read(file, text, hostName, warnings);
        if (lines.Ids.Count == 0)
            return new KeepalivedClusterConfig(KeepalivedParser.Read(lines.Lines, warnings), _ => null);
        if (!lines.Ids.Contains(hostName))
            lines = KeepalivedPreprocessor.Read(file, text, lines.Ids[0], warnings);
        foreach (var (at, number, line) in lines.OtherMachineLines)
        {
            if (line.Trim() is var rest
                && !IgnoredPerMachineKeywords.Contains(rest.Split(' ', '\t')[0])
                && !System.Net.IPAddress.TryParse(rest.Split(' ', '/')[0], out _))
            {
                warnings.AddNeedsAction(new Statement(at, number, [.. rest.Split(' ', '\t')]),
                    $"not imported: the file was read as machine {lines.Id}. Add this setting to the other node's own file.");
            }
        }

        var ignoredWarnings = new ImportWarnings();
        var priorities =
            (from id in lines.Ids
             from block in KeepalivedParser.Read(KeepalivedPreprocessor.Read(file, text, id, ignoredWarnings).Lines, ignoredWarnings)
             where block.Keyword == "vrrp_instance"
             select (Id: id, Instance: block.Head[1],
                 InitialState.Read(block, ignoredWarnings).Priority)).ToArray();
        return new KeepalivedClusterConfig(
            KeepalivedParser.Read(lines.Lines, warnings),
            instance => priorities.Where(each => each.Instance == instance)
                .OrderByDescending(each => each.Priority)
                .Select(each => each.Id)
                .FirstOrDefault());
    }
}
