using HaActors.Host.Common;

namespace HaActors.Host.Upgrade;

/// <summary>How this program was started.</summary>
internal static class OwnProgram
{
    /// <summary>
    /// The executable without symbolic links, which an installation may change. It is followed by the assembly if it is <c>dotnet</c>.
    /// </summary>
    public static string[] Command { get; } = Path.GetFileName(Environment.ProcessPath) == "dotnet"
        ? [Environment.ProcessPath!, typeof(OwnProgram).Assembly.Location]
        : [Environment.ProcessPath!];

    /// <summary>The subcommand and its options. <c>run</c> is spelled <c>node</c>, which every release accepts.</summary>
    public static string[] Arguments => Environment.GetCommandLineArgs()[1..] switch
    {
        ["run", [not ('-' or '@'), ..] file] => ["node", "--config", file],
        ["run", "--", var file] => ["node", "--config", file],
        ["run", .. var options] => ["node", .. options],
        var others => others,
    };

    public static string Release => $"haactors {VersionInfo.Product} (commit {VersionInfo.Commit})";

    public static string Description => $"{Release} from {Command[^1]}";

    /// <summary>
    /// Returns the command with which the process was started, with its symbolic links. It leads to the installed program, which a
    /// restart would run.
    /// </summary>
    public static string[] FindStartCommand(NodeHandoff? inherited)
    {
        if (inherited?.StartCommand is { } known)
            return known;

        var count = Environment.GetCommandLineArgs().Length;
        var words = File.ReadAllText("/proc/self/cmdline").Split('\0')[..^count];
        if (words[0].Contains('/'))
            return words;
        var folders = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':').Where(Path.IsPathRooted);
        var path = folders.Select(folder => Path.Combine(folder, words[0])).FirstOrDefault(File.Exists);
        return path is null ? Command : [path, .. words[1..]];
    }
}
