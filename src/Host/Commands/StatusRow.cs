namespace HaActors.Host.Commands;

/// <summary>A line of <c>status show</c>: a <see cref="Finding"/> in words.</summary>
/// <param name="Level">bad, warning, wanted or good.</param>
/// <param name="About">Names of those that it is about, space-separated.</param>
internal sealed record StatusRow(string Level, string Text, string Since, string About)
{
    public static StatusRow Of(Finding finding) => new(finding.Level.Word(), finding.Text, finding.Since, finding.Subjects);
}
