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

    /// <summary>The subcommand and its options.</summary>
    public static string[] Arguments => Environment.GetCommandLineArgs()[1..];

    public static string Description => $"haactors {VersionInfo.Product} (commit {VersionInfo.Commit}) from {Command[^1]}";
}
