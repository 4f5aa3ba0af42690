using System.Net;
using System.Text.RegularExpressions;
using HaActors.Net.Model;

namespace HaActors.Host.Preflight;

/// <summary>Finds a keepalived or HAProxy that still runs in this network namespace, on a machine that is being migrated.</summary>
/// <param name="processes">The folder of the proc file system.</param>
internal sealed class ReplacedDaemons(string processes = "/proc")
{
    private const string DefaultKeepalivedFile = "/etc/keepalived/keepalived.conf";

    private readonly ProcessFolder _self = new($"{processes}/self");

    /// <summary>Returns null unless one of them competes with a node. Either may stay in use for other addresses and ports.</summary>
    /// <param name="hasPortConflict">True if a port of the node is in use.</param>
    public string? FindError(IReadOnlyCollection<string> vips, bool hasPortConflict)
    {
        List<string> services = [];
        if (FindCommandLines("keepalived").Any(arguments => MentionsAny(ConfigOf(arguments), vips)))
            services.Add("keepalived");
        if (hasPortConflict && FindCommandLines("haproxy").Any())
            services.Add("haproxy");
        return services.Count == 0
            ? null
            : $"this machine still runs {string.Join(" and ", services)}. Next, run: "
                + ReplacedUnits.FormatRetire(string.Join(' ', services));
    }

    /// <summary>The TCP ports that become free when HAProxy stops.</summary>
    public HashSet<int> FindHaproxyPorts() => [.. FindListeners(FindProcesses("haproxy")).Select(endpoint => endpoint.Port)];

    /// <summary>Returns the files and folders of each HAProxy that listens on one of the endpoints, and so has to stop.</summary>
    public List<string> FindHaproxyPaths(IReadOnlyCollection<IPEndPoint> endpoints) =>
    [
        .. FindProcesses("haproxy").Where(process => FindListeners([process]).Exists(own => endpoints.Any(own.Overlaps)))
            .SelectMany(ListHaproxyPaths).Distinct(),
    ];

    private static IEnumerable<string> ListHaproxyPaths(ProcessFolder process)
    {
        var words = process.Read("cmdline").Split('\0', StringSplitOptions.RemoveEmptyEntries);
        // A daemon leaves its working folder, but its environment may still name it.
        var started = process.Read("environ").Split('\0').FirstOrDefault(each => each.StartsWith("PWD=/", StringComparison.Ordinal))?[4..];
        string[] folders = [process.WorkingFolder, started ?? "/"];
        var changed = ValuesOf("-C").LastOrDefault("");
        return ValuesOf("-f").Concat(words.SkipWhile(word => word != "--").Skip(1))
            .Select(path => folders.Select(folder => Path.Combine(folder, changed, path)).FirstOrDefault(Path.Exists, path));

        IEnumerable<string> ValuesOf(string option) => words.Skip(1).Where((_, before) => words[before] == option);
    }

    // The kernel prints an address as 32-bit numbers in the machine's byte order.
    private static IPEndPoint ParseEndpoint(string[] parts) => new(
        new IPAddress(parts[0].Chunk(8).SelectMany(digits => BitConverter.GetBytes(Convert.ToUInt32(new string(digits), 16))).ToArray()),
        Convert.ToInt32(parts[1], 16));

    private List<IPEndPoint> FindListeners(IEnumerable<ProcessFolder> owners)
    {
        const string Listening = "0A";
        var descriptors = owners.SelectMany(process => process.ListDescriptors()).ToHashSet();
        string[] tables = descriptors.Count == 0 ? [] : ["tcp", "tcp6"];
        return
        [
            .. from table in tables
               from line in _self.Read($"net/{table}").Split('\n')
               let fields = line.Split(' ', StringSplitOptions.RemoveEmptyEntries)
               where fields.Length > 9 && fields[3] == Listening && descriptors.Contains($"socket:[{fields[9]}]")
               select ParseEndpoint(fields[1].Split(':')),
        ];
    }

    private static string ConfigOf(string[] arguments) =>
        arguments.SkipWhile(word => word is not ("-f" or "--use-file")).ElementAtOrDefault(1)
        ?? Array.Find(arguments, word => word.StartsWith("--use-file=", StringComparison.Ordinal))?.Split('=', 2)[1]
        ?? DefaultKeepalivedFile;

    // An address of virtual_ipaddress is the first word of its line, or follows the brace.
    private static bool MentionsAny(string file, IReadOnlyCollection<string> vips) =>
        Regex.Matches(ProcessFolder.TryRead(() => File.ReadAllText(file)), @"(?m)^(?:[^#!\n]*\{)?\s*([0-9a-fA-F:.]+)")
            .Any(match => IPAddress.TryParse(match.Groups[1].Value, out var address) && vips.Contains($"{address}"));

    private IEnumerable<string[]> FindCommandLines(string program) =>
        FindProcesses(program).Select(process => process.Read("cmdline").Split('\0'));

    private IEnumerable<ProcessFolder> FindProcesses(string program) =>
        ProcessFolder.List(processes).Where(process => process.Name == program && process.Network == _self.Network);
}
