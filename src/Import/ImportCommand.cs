using System.Collections.Immutable;
using HaActors.Config.Values;
using HaActors.Import.Haproxy;
using HaActors.Import.Hfm;
using HaActors.Import.Keepalived;

namespace HaActors.Import;

/// <summary>The arguments of <c>haactors import</c>.</summary>
/// <param name="Haproxy">Files and folders, in the order of HAProxy's <c>-f</c> options.</param>
/// <param name="IsStrict">True to fail the import if any warning reports a change in behaviour.</param>
internal sealed record ImportOptions(string? Keepalived, ImmutableArray<string> Haproxy, string? Hfm, bool IsStrict = false);

/// <summary>
/// <c>haactors import</c>: converts keepalived, HAProxy and hfm files to a HaActors configuration, with a warning for everything that it
/// cannot import.
/// </summary>
internal static class ImportCommand
{
    private const string Guides = "/usr/share/doc/haactors/docs/migrate";

    /// <returns>Whether the import succeeded.</returns>
    public static bool Run(ImportOptions options, TextWriter output, TextWriter errors, Interfaces? interfaces = null)
    {
        var root = new HoconBlock();
        var ha = root.GetOrAddBlock("ha");
        ha.GetOrAddBlock("node");
        var warnings = new ImportWarnings();
        try
        {
            // Import the HAProxy files first, because the VIPs imported from keepalived may require HAProxy's backends.
            if (!options.Haproxy.IsEmpty)
                HaproxyImport.Read(ImportFile.ReadAll(options.Haproxy, "*.cfg"), ha, warnings);
            if (options.Keepalived is { } keepalived)
                KeepalivedImport.Read(keepalived, ImportFile.ReadAll([keepalived])[0].Text, ha, warnings, interfaces);
            if (options.Hfm is { } hfm)
                HighFrequencyMonitorImport.Read(hfm, ImportFile.ReadAll([hfm])[0].Text, ha, warnings);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            errors.WriteLine(error.Message);
            return false;
        }

        ImportSanitizer.RemoveInvalidSettings(root, warnings);
        SharedSettings.Extract(ha);
        warnings.Comments.WriteTo(root);
        output.WriteLine("# Written by haactors import. Add ha.node (name, interface, address) for each node, and ha.cluster.seeds.");
        output.Write(root);
        warnings.Write(errors);
        errors.WriteLine($"{warnings.Summary} For the differences that apply to every file, see {Guides}");
        return !options.IsStrict || warnings.Count(WarningGrade.ChangesBehaviour) == 0;
    }
}
