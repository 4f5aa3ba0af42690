using HaActors.Actors.Findings;

namespace HaActors.Host.Admin.Web.Live;

/// <summary>Keeps silenced sites from leading the page's header. Their rows, the status and the metrics do not change. Pure.</summary>
internal static class SilencedFindings
{
    /// <summary>Takes the silenced sites out of the findings. One that affects no other site becomes wanted.</summary>
    /// <param name="silenced">The names of the silences.</param>
    public static StatusReport Demote(StatusReport status, IReadOnlySet<string> silenced)
    {
        if (!status.Findings.Any(finding => finding.Affected.Any(silenced.Contains)))
            return status;

        // A count is as bad as the causes that lower it.
        var causes = status.Findings.Where(finding => !finding.IsCount).Select(finding => Demote(finding, silenced)).ToList();
        var worst = causes.Max(finding => finding.Level);
        var counts = status.Findings.Where(finding => finding.IsCount)
            .Select(count => count.Level > worst ? count with { Level = worst } : count);
        return status with { Findings = [.. causes.Concat(counts).OrderByDescending(finding => finding.Level)] };
    }

    private static Finding Demote(Finding finding, IReadOnlySet<string> silenced)
    {
        if (finding.Level < StatusLevel.Warning || !finding.Affected.Any(silenced.Contains))
            return finding;
        if (finding.Affected.All(silenced.Contains))
            return finding with { Level = StatusLevel.Wanted };

        var rest = finding.Restrict(site => !silenced.Contains(site))!;
        var effects = rest.Effects.Select(effect => effect with { Entries = effect.Entries.RemoveAll(silenced.Contains) });
        return rest with { Effects = [.. effects.Where(effect => !effect.Entries.IsEmpty)] };
    }
}
