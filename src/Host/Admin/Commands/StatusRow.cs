namespace HaActors.Host.Admin.Commands;

/// <summary>A <see cref="Finding"/> as a row of <c>status show</c>.</summary>
/// <param name="Level">One of "bad", "warning", "wanted" (requested by an operator, or transient) and "good".</param>
/// <param name="About">Names of the affected objects, separated by spaces.</param>
internal sealed record StatusRow(string Level, string Text, string Since, string About)
{
    public static StatusRow From(Finding finding) => new(finding.Level.ToDisplayName(), finding.Text, finding.Since, finding.Subjects);
}
