using System.Globalization;
using HaActors.Host.Acme;
using HaActors.Host.Revisions;
using HaActors.Host.SharedFiles;
using HaActors.Host.State;

namespace HaActors.Host.Cli.Joining;

/// <summary>The places to which <c>haactors join</c> writes.</summary>
/// <param name="Config">The absolute path of the node's file.</param>
internal sealed record NodeFiles(string Config, string StateFolder)
{
    private const string CopyMark = "before-join-";

    public string Folder => Path.GetDirectoryName(Config)!;

    public string Key => Path.Combine(Folder, "cluster.key");

    /// <summary>
    /// Moves the files of a join into place, or changes nothing. It renames the configuration, the key and the state of an earlier node,
    /// whose drains, bans and revisions would otherwise spread to the cluster.
    /// </summary>
    /// <returns>The paths of what was renamed.</returns>
    public List<string> ReplaceWith(NodeFiles staged, DateTimeOffset now)
    {
        var mark = CopyMark + now.ToString("yyyyMMdd-HHmmss", CultureInfo.InvariantCulture);
        var kept = Path.Combine(StateFolder, mark);
        var files = new[] { Config, Key }.Where(File.Exists).Select(file => (From: file, To: $"{file}.{mark}")).ToList();
        var state = ListState();
        List<string> copies = [.. files.Select(file => file.To)];
        if (state.Count > 0)
            copies.Add(Directory.CreateDirectory(kept).FullName);

        // The node's file goes first and comes last, so that a power cut leaves nothing that could start.
        MoveAll(
        [
            .. files,
            .. state.Select(entry => (entry, Path.Combine(kept, Path.GetFileName(entry)))),
            .. staged.ListState().Select(entry => (entry, Path.Combine(StateFolder, Path.GetFileName(entry)))),
            (staged.Key, Key),
            (staged.Config, Config),
        ]);
        return copies;
    }

    private static void MoveAll(List<(string From, string To)> moves)
    {
        var done = 0;
        try
        {
            for (; done < moves.Count; done++)
                Directory.Move(moves[done].From, moves[done].To);
        }
        catch
        {
            foreach (var (from, to) in moves.Take(done).Reverse())
                Directory.Move(to, from);
            throw;
        }
    }

    // The operator may keep other files there, such as a site's folder.
    private List<string> ListState() =>
    [
        .. Directory.GetDirectories(StateFolder, $"{RevisionStore.FolderPrefix}*"),
        .. StoredState.FileNames.Concat([AcmeStore.Name, AcmeStore.FolderName, AcceptedFiles.FolderName])
            .Select(name => Path.Combine(StateFolder, name)).Where(Path.Exists),
    ];
}
