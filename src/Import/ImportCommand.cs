using System.Collections.Immutable;
using HaActors.Config.Values;
using HaActors.Import.Haproxy;
using HaActors.Import.Hfm;
using HaActors.Import.Keepalived;

namespace HaActors.Import;

/// <summary>The arguments of <c>haactors import</c>.</summary>
/// <param name="Haproxy">Files and folders, in the order of HAProxy's <c>-f</c> options.</param>
/// <param name="IsStrict">True to fail the import if any warning reports a change in behaviour.</param>
internal sealed record ImportOptions(string? Keepalived, ImmutableArray<string> Haproxy, string? Hfm, bool IsStrict = false)
{
    /// <summary>The name of the node that has the highest priority in the instances that are not MASTER in the file.</summary>
    public string? Home { get; init; }

    /// <summary>The systemd services that the node replaces, separated by spaces.</summary>
    public string Services => $"{(Keepalived is null ? "" : "keepalived")} {(Haproxy.IsEmpty ? "" : "haproxy")}".Trim();
}

/// <summary>
/// <c>haactors import</c>: converts keepalived, HAProxy and hfm files to a HaActors configuration, with a warning for everything that it
/// cannot import.
/// </summary>
internal static class ImportCommand
{
    private const string Header = "# Written by haactors import", Replaces = $"{Header}, to replace: ";

    private const string Guides = "/usr/share/doc/haactors/docs/migrate";

    /// <summary>Returns the <see cref="ImportOptions.Services"/> that the first line of an output names, or null.</summary>
    public static string? FindServices(string firstLine) =>
        firstLine.Split(Replaces) is ["", ("keepalived" or "haproxy" or "keepalived haproxy") and var services] ? services : null;

    /// <returns>Whether the import succeeded.</returns>
    public static bool Run(ImportOptions options, TextWriter output, TextWriter errors, Interfaces? interfaces = null)
    {
        var root = new HoconBlock();
        var ha = root.GetOrAddBlock("ha");
        ha.GetOrAddBlock("node");
        var warnings = new ImportWarnings();
        try
        {
            // Import the HAProxy files first, because keepalived's checks of HAProxy are needless only if it is replaced.
            if (!options.Haproxy.IsEmpty)
                HaproxyImport.Read(ImportFile.ReadAll(options.Haproxy, "*.cfg"), ha, warnings);
            if (options.Keepalived is { } keepalived)
                KeepalivedImport.Read(keepalived, ImportFile.ReadAll([keepalived])[0].Text, ha, warnings, interfaces, options.Home);
            if (options.Hfm is { } hfm)
                HighFrequencyMonitorImport.Read(hfm, ImportFile.ReadAll([hfm])[0].Text, ha, warnings);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            errors.WriteLine(error.Message);
            return false;
        }

        ImportSanitizer.RemoveInvalidSettings(root, warnings);
        MachineAddresses.Report(ha, interfaces ?? Interfaces.None, warnings);
        var suggestions = Suggestions.Format(ha);
        SharedSettings.Extract(ha);
        if (ha.GetOrAddBlock("node").IsEmpty)
            ha.Remove("node");
        warnings.Comments.WriteTo(root);
        output.WriteLine(options.Services.Length > 0 ? Replaces + options.Services : $"{Header}.");
        output.Write(root);
        output.Write(suggestions);
        warnings.Write(errors);
        errors.WriteLine($"{warnings.Summary} For the differences that apply to every file, see {Guides}");
        return !options.IsStrict || warnings.Count(WarningGrade.ChangesBehaviour) == 0;
    }
}
