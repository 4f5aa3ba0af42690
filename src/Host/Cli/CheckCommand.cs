using HaActors.Config;
using HaActors.Config.Values;
using HaActors.Host.Common;
using HaActors.Host.Preflight;

namespace HaActors.Host.Cli;

/// <summary><c>haactors check</c>: validates a configuration without applying it.</summary>
internal static class CheckCommand
{
    /// <param name="interfaces">
    /// The interfaces of the target machine. Checks that need an interface that is not listed here are skipped, and run when the node
    /// starts.
    /// </param>
    public static int Run(string file, Interfaces interfaces, TextWriter output, TextWriter errors)
    {
        var result = new HaConfigReader(interfaces, Environment.MachineName).ReadFile(file, revision: 1);
        foreach (var error in result.Errors)
            errors.WriteLine(error);
        if (result.Settings is not { } settings)
            return ExitStatus.BadConfiguration;
        if (settings.AllowsUnauthenticatedPeers)
            errors.WriteLine($"note: {ConfigWarnings.FormatNoAuthWarning(settings)}");
        foreach (var note in ConfigWarnings.Find(settings, interfaces, DateTime.UtcNow)
            .Concat(ExposedFiles.FindWarnings(settings, result.Written)).Concat(result.Warnings))
        {
            errors.WriteLine($"note: {note}");
        }

        output.WriteLine(
            $"{file} is good: {FormatCount(settings.Services.Vips.Length, "VIP")}, "
            + $"{FormatCount(settings.Services.Frontends.Length, "frontend")}, "
            + $"{FormatCount(settings.Services.Backends.Length, "backend")}");
        return ExitStatus.Success;
    }

    private static string FormatCount(int count, string what) => $"{count} {what}{(count == 1 ? "" : "s")}";
}
