using HaActors.Config;
using HaActors.Config.Values;
using HaActors.Host.Common;
using HaActors.Host.Preflight;
using HaActors.Host.Revisions;

namespace HaActors.Host.Cli;

/// <summary><c>haactors check</c>: validates a configuration without applying it.</summary>
internal static class CheckCommand
{
    /// <param name="interfaces">
    /// The interfaces of the target machine. Checks that need an interface that is not listed here are skipped, and run when the node
    /// starts.
    /// </param>
    /// <param name="stateFolder">Holds the revisions of <c>config apply</c>. Null to validate the file alone.</param>
    public static int Run(string file, Interfaces interfaces, TextWriter output, TextWriter errors, string? stateFolder = null)
    {
        using var loader = NodeLoader.CreateReadOnly(file, stateFolder);
        var result = loader.Load(new HaConfigReader(interfaces, Environment.MachineName));
        foreach (var error in result.Errors)
            errors.WriteLine(error);
        if (result.Settings is not { } settings)
            return ExitStatus.BadConfiguration;
        if (result.Overlay is not null)
        {
            var revision = loader.StoreOf(settings.Cluster.Name)!.History.Head.Number;
            errors.WriteLine($"note: checked with cluster revision {revision} from {stateFolder}; only local keys are read from {file}");
        }

        if (loader.FindIgnoredEdits(result).Message is { } ignored)
            errors.WriteLine($"note: {ignored}");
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
