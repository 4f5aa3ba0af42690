using HaActors.Config;
using HaActors.Net.Common;
using HaActors.Net.Model;

namespace HaActors.Host.Preflight;

/// <summary>One release's upgrade steps from CHANGELOG.md that depend on the configuration.</summary>
internal abstract class ReleaseChanges(ConfigResult read)
{
    private const int MaxSubjects = 3;

    protected HostSettings Settings => read.Settings!;

    protected NodeConfiguration Services => Settings.Services;

    protected ConfigResult Read => read;

    /// <summary>True for MAJOR.MINOR of any earlier release.</summary>
    public static bool IsEarlier(string? release) => release == UnsupportedReleases.Oldest || UnsupportedReleases.Contains(release);

    /// <summary>Returns one line for each change that applies, with the first sites, backends or VIPs that it affects.</summary>
    public IEnumerable<string> Describe() =>
        from change in ListChanges()
        let subjects = change.Subjects.Distinct().ToList()
        where subjects.Count > 0
        let others = subjects.Count > MaxSubjects ? $" and {subjects.Count - MaxSubjects} more" : ""
        select $"changed since {UnsupportedReleases.Oldest}: {string.Join(", ", subjects.Take(MaxSubjects))}{others}: {change.Text}";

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
