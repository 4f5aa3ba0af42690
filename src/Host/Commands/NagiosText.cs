using HaActors.Actors.Findings;
using HaActors.Net.Common;

namespace HaActors.Host.Commands;

/// <summary>
/// Formats the cluster status as the output of a Nagios plugin. The pbm client derives its exit status from the first word of that output.
/// </summary>
internal static class NagiosText
{
    /// <summary>Formats the overall state and the worst finding on the first line, followed by one line for each other finding.</summary>
    /// <param name="findings">Worst first.</param>
    public static string Format(IReadOnlyList<StatusLine> findings)
    {
        if (findings is not [var worst, ..])
            return "OK: no problems";

        var state = worst.Level switch
        {
            StatusLevel.Bad => "CRITICAL",
            StatusLevel.Warning => "WARNING",
            _ => "OK",
        };
        var others = findings.Skip(1).Select(finding => $"{StatusLine.NameOf(finding.Level)}: {TextOf(finding)}");
        return string.Join('\n', others.Prepend($"{state}: {TextOf(worst)}"));
    }

    // Nagios reads everything after a vertical bar as performance data.
    private static string TextOf(StatusLine finding) => PrintableText.From(finding.Text).Replace('|', '/');
}
