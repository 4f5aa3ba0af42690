using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;

namespace HaActors.Host.Tests;

/// <summary>Verifies that the alert tables in the manual match the Prometheus rules file.</summary>
public sealed partial class DocumentedAlertsTests
{
    [Fact]
    public void Alerts_in_the_manual_match_the_Prometheus_rules_file()
    {
        var rows = Row()
            .Matches(File.ReadAllText(Path.Combine(Manual(), "monitoring.md")))
            .Select(row => (Rule: row.Groups[1].Value, For: row.Groups[2].Value));
        var alerts = Alert()
            .Matches(File.ReadAllText(Path.Combine(Manual(), "monitoring", "alerts.yml")))
            .Select(alert => (Rule: alert.Groups[1].Value, For: alert.Groups[2].Value));
        Assert.NotEmpty(rows);
        Assert.Equal(rows, alerts);
    }

    private static string Manual([CallerFilePath] string file = "") =>
        Path.GetFullPath(Path.Combine(Path.GetDirectoryName(file)!, "../../docs"));

    // | what | `rule` | for |
    [GeneratedRegex(@"^\| [^|]+ \| `([^`]*(?:==|>|<)[^`]*)` \| ?(\w*) ?\|$", RegexOptions.Multiline)]
    private static partial Regex Row();

    [GeneratedRegex(@"^ +expr: (.+)(?:\n +for: (\w+))?$", RegexOptions.Multiline)]
    private static partial Regex Alert();
}
