using System.Text.RegularExpressions;
using HaActors.Net.Status;

namespace HaActors.Host.Preflight;

/// <summary>
/// Finds the node's tables in the firewall's files, where <c>nft list ruleset</c> puts them. nft rejects such a file as a whole while the
/// node owns the tables, and at boot if a table hooks into an interface that does not exist yet.
/// </summary>
/// <param name="files">The files that nftables.service may load.</param>
internal sealed partial class SavedRuleset(params string[] files)
{
    // Bounds a cycle of includes.
    private const int MaxFiles = 256;

    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    // A file may list many addresses, so it is read again only after a change.
    private Dictionary<string, Content> _known = [];

    /// <summary>The files of Debian and Ubuntu, RHEL, and Alpine.</summary>
    public static SavedRuleset OfThisMachine() => new("/etc/nftables.conf", "/etc/sysconfig/nftables.conf", "/etc/nftables.nft");

    /// <summary>Returns one message per file that has a table of the node.</summary>
    public IEnumerable<string> FindWarnings() => FindFiles().Select(Describe);

    /// <summary>Keeps the warnings in the node's status up to date.</summary>
    public void Report(NodeProblems problems)
    {
        var found = FindFiles();
        problems.Clear(ProblemKind.Firewall, file => !found.Contains(file));
        found.ForEach(file => problems.Raise(ProblemKind.Firewall, file, Describe(file)));
    }

    private static string Describe(string file) =>
        $"{file} holds saved tables of HaActors, so the whole firewall may fail to load. Remove them: "
        + $"sed -i '/^table [a-z0-9]* haactors_/,/^}}/d' {file}";

    private List<string> FindFiles()
    {
        var read = new Dictionary<string, Content>();
        var pending = new Queue<string>(files);
        while (read.Count < MaxFiles && pending.TryDequeue(out var pattern))
        {
            try
            {
                foreach (var file in Expand(pattern).Where(file => !read.ContainsKey(file.FullName)))
                {
                    read[file.FullName] = Read(file);
                    read[file.FullName].Includes.ForEach(pending.Enqueue);
                }
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
            {
                // Nothing is known about a file that cannot be read.
            }
        }

        _known = read;
        return [.. read.Where(file => file.Value.HasOwnTable).Select(file => file.Key)];
    }

    // Devices and pipes have no length. Reading them might never end.
    private static IEnumerable<FileInfo> Expand(string pattern)
    {
        var path = Path.GetFullPath(pattern, "/etc");
        var folder = Path.GetDirectoryName(path);
        return (Directory.Exists(folder) ? new DirectoryInfo(folder).GetFiles(Path.GetFileName(path)) : [])
            .Select(file => file.ResolveLinkTarget(returnFinalTarget: true) as FileInfo ?? file)
            .Where(file => file is { Exists: true, Length: > 0 });
    }

    private Content Read(FileInfo file)
    {
        var stamp = (file.LastWriteTimeUtc, file.Length);
        if (_known.TryGetValue(file.FullName, out var known) && known.Stamp == stamp)
            return known;
        var hasOwnTable = false;
        var includes = new List<string>();
        foreach (var line in File.ReadLines(file.FullName))
        {
            hasOwnTable |= OwnTable().IsMatch(line);
            if (Include().Match(line) is { Success: true } include)
                includes.Add(include.Groups[1].Value);
        }

        return new Content(stamp, hasOwnTable, includes);
    }

    [GeneratedRegex("^table [a-z0-9]+ haactors_")]
    private static partial Regex OwnTable();

    [GeneratedRegex("""^\s*include\s+"([^"]+)["]""")]
    private static partial Regex Include();

    private sealed record Content((DateTime Written, long Length) Stamp, bool HasOwnTable, List<string> Includes);
}
