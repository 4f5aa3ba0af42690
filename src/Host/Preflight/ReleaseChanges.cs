using HaActors.Config;
using HaActors.Net.Model;

namespace HaActors.Host.Preflight;

/// <summary>One release's upgrade steps from CHANGELOG.md that depend on the configuration.</summary>
/// <param name="previous">The release before it.</param>
internal abstract class ReleaseChanges(string previous, ConfigResult read)
{
    /// <summary>The values of <c>check --since</c>, including those that earlier releases accepted.</summary>
    public static readonly string[] Releases = ["0.3", "0.4", "0.5", "0.6", "0.7", "0.8", "0.9", "0.10", "0.11", "0.12"];

    private const int MaxSubjects = 3;

    protected HostSettings Settings => read.Settings!;

    protected NodeConfiguration Services => Settings.Services;

    protected ConfigResult Read => read;

    private string Previous => previous;

    /// <summary>Returns one line for each later change that applies, with the first sites, backends or VIPs that it affects.</summary>
    public static IEnumerable<string> DescribeSince(string since, ConfigResult read) =>
        from release in new ReleaseChanges[] { new ChangesSince012(read) }
        where Version.Parse(release.Previous) >= Version.Parse(since)
        from change in release.ListChanges()
        let subjects = change.Subjects.Distinct().ToList()
        where subjects.Count > 0
        let others = subjects.Count > MaxSubjects ? $" and {subjects.Count - MaxSubjects} more" : ""
        select $"changed since {release.Previous}: {string.Join(", ", subjects.Take(MaxSubjects))}{others}: {change.Text}";

    /// <summary>The most urgent come first.</summary>
    protected abstract Change[] ListChanges();

    protected IEnumerable<string> Frontends(Func<FrontendSettings, bool> isAffected) =>
        Services.Frontends.Where(isAffected).Select(frontend => $"frontend {frontend.Name}");

    protected IEnumerable<string> Backends(Func<BackendSettings, bool> isAffected) =>
        Services.Backends.Where(isAffected).Select(backend => backend.Site ?? $"backend {backend.Name}");

    protected IEnumerable<string> Sites(Func<SiteSettings, bool> isAffected) => Services.Sites.Where(isAffected).Select(site => site.Name);

    protected bool IsHttp(BackendSettings backend) =>
        backend.Site is not null || Services.Frontends.Any(frontend => frontend.Http is not null && frontend.Backend == backend.Name);

    protected sealed record Change(IEnumerable<string> Subjects, string Text);
}
