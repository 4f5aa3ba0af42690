namespace HaActors.Host.Admin.Commands;

/// <summary>A <see cref="Finding"/> as a row of <c>status show</c>.</summary>
/// <param name="Level">One of "bad", "warning", "wanted" (requested by an operator, or transient) and "good".</param>
/// <param name="About">Names of the affected objects, separated by spaces.</param>
internal sealed record StatusRow(string Level, string Text, string Since, string About)
{
    /// <summary>A table begins with sites and services. JSON stays worst first and keeps the generated names, for scripts.</summary>
    public static StatusRow[] From(IEnumerable<Finding> findings, RowFormat format) => format == RowFormat.Json
        ? [.. findings.Select(finding => From(finding, finding.Subjects))]
        : [.. findings.OrderByDescending(finding => finding.IsCount()).Select(each => From(each, each.Titles))];

    private static StatusRow From(Finding finding, string about) => new(finding.Level.ToDisplayName(), finding.Text, finding.Since, about);
}
