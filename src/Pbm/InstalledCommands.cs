using System.ComponentModel;
using System.Diagnostics;
using System.Text.Json;
using HaActors.PbmProtocol;

namespace HaActors.Pbm;

/// <summary>Reads the command table from the installed <c>haactors</c> program, so that help needs no running node.</summary>
internal static class InstalledCommands
{
    private const string Program = "haactors";

    /// <returns>Null if the program is not installed or is too old.</returns>
    public static async Task<IReadOnlyList<PaletteHelp>?> ReadAsync()
    {
        // Search PATH here, because Process.Start would also search the working directory.
        var folders = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':').Where(Path.IsPathRooted)
            .Prepend(Path.Combine(AppContext.BaseDirectory, "..", Program))
            .Prepend(AppContext.BaseDirectory);
        if (folders.Select(folder => Path.Combine(folder, Program)).FirstOrDefault(File.Exists) is not { } path)
            return null;
        try
        {
            var output = await Process.RunAndCaptureTextAsync(path, [CommandTable.Subcommand]).ConfigureAwait(false);
            return CommandTable.Parse(output.StandardOutput);
        }
        catch (Exception e) when (e is Win32Exception or JsonException)
        {
            return null;
        }
    }
}
