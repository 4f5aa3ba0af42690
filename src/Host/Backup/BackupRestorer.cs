using System.Text;
using System.Text.RegularExpressions;
using HaActors.Config.Nodes;
using HaActors.Config.Syntax;
using HaActors.Host.State;
using HaActors.Net.Files;
using HaActors.Net.Native;

namespace HaActors.Host.Backup;

/// <summary>Writes the files of a backup to this machine.</summary>
internal sealed partial class BackupRestorer(BackupArchive archive, string stateFolder)
{
    public const string ReplacedSuffix = ".before-restore";

    public string HostName { get; init; } = Environment.MachineName;

    /// <summary>Returns a backup for another node of the same cluster, whose file overrides the given keys of <c>ha.node</c>.</summary>
    public static BackupArchive ForNode(BackupArchive archive, IEnumerable<(string Key, string Value)> overrides)
    {
        var lines = string.Concat(overrides.Select(each => $"ha.node.{each.Key} = {HoconText.Quote(each.Value)}\n"));
        return lines.Length == 0 ? archive : archive with { Files = [.. archive.Files.Select(Adapt)] };

        BackupFile Adapt(BackupFile file)
        {
            if (file.Path != archive.Origin.Config)
                return file;
            var text = EncodingMigration.Decode(file.Content);
            var end = OpeningBrace().IsMatch(text) ? text.LastIndexOf('}') : text.Length;
            return file with { Content = Encoding.UTF8.GetBytes(text.Insert(end, $"\n# Set by haactors restore.\n{lines}")) };
        }
    }

    public static void Write(IEnumerable<BackupFile> files, string stateFolder)
    {
        foreach (var file in files)
        {
            if (file.IsState && file.Path.Split('/') is [var subfolder, _, ..])
                Directory.CreateDirectory(Path.Combine(stateFolder, subfolder), BackupArchive.Private | UnixFileMode.UserExecute);
            var target = Path.GetFullPath(file.Path, stateFolder);
            Directory.CreateDirectory(Path.GetDirectoryName(target)!);
            AtomicFile.WritePrivate(target, file.Content);
            File.SetUnixFileMode(target, file.Mode);
        }
    }

    /// <summary>The existing files that differ from those in the backup, and the state and includes that it does not have.</summary>
    public IReadOnlyList<string> FindConflicts() =>
    [
        .. archive.Files.Where(file => File.Exists(TargetOf(file)) && !IsPresent(file) && !WasReadmitted(file)).Select(TargetOf),
        .. BackupCollector.ListState(stateFolder).Except(archive.Files.Select(file => file.Path)).Select(InStateFolder)
            .Union(FindNewIncludes()),
    ];

    /// <summary>Renames the conflicting files and writes the missing ones. It can be repeated after a failure.</summary>
    public void Restore()
    {
        foreach (var conflict in FindConflicts())
        {
            // Wildcard includes skip hidden files.
            var hidden = Path.Combine(Path.GetDirectoryName(conflict)!, $".{Path.GetFileName(conflict)}");
            var kept = hidden + ReplacedSuffix;
            for (var number = 2; Path.Exists(kept); number++)
                kept = $"{hidden}.{number}{ReplacedSuffix}";
            File.Move(conflict, kept);
        }

        Directory.CreateDirectory(stateFolder);
        foreach (var pattern in archive.Origin.IncludePatterns)
            Directory.CreateDirectory(Wildcards.FolderOf(pattern));
        // The node's file comes last, so that a service that keeps retrying cannot start from half of the backup.
        Write(archive.Files.Where(file => !IsPresent(file)).OrderBy(file => file.Path == archive.Origin.Config), stateFolder);

        // A restore is a request to run this node, even if the cluster has removed its name since.
        if (StoredState.ReadMembers(stateFolder) is { } members && Readmit(members) is var readmitted && !readmitted.IsSameAs(members))
            StoredState.WriteMembers(stateFolder, readmitted);
    }

    private MemberList Readmit(MemberList members)
    {
        var readmitted = members with { AdmittedAfter = null, IsRetired = false };
        // One backup rebuilds all nodes. A machine that is called like a member replaces that member; any other replaces the backup's node.
        if (members.Members.All(member => member.Name != HostName))
            return readmitted;
        return readmitted with { Name = HostName, Self = members.Self is { } self ? self with { Node = HostName } : null };
    }

    private bool WasReadmitted(BackupFile file) => file.Path == Enrollment.FileName && MemberFormat.TryDecode(file.Content) is { } saved
        && StoredState.ReadMembers(stateFolder)?.IsSameAs(Readmit(saved)) == true;

    private IEnumerable<string> FindNewIncludes() => archive.Origin.IncludePatterns
        .Where(pattern => Directory.Exists(Wildcards.FolderOf(pattern)))
        .SelectMany(Wildcards.FindFiles)
        .Except(archive.Files.Select(TargetOf));

    private bool IsPresent(BackupFile file) =>
        File.Exists(TargetOf(file)) && File.ReadAllBytes(TargetOf(file)).AsSpan().SequenceEqual(file.Content);

    private string TargetOf(BackupFile file) => Path.GetFullPath(file.Path, stateFolder);

    private string InStateFolder(string relative) => Path.Combine(stateFolder, relative);

    /// <summary>Matches a file whose root object has braces, as in JSON.</summary>
    [GeneratedRegex(@"\A(\s|(#|//).*\n)*\{")]
    private static partial Regex OpeningBrace();
}
