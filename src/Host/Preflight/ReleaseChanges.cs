using HaActors.Config;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Net.Model.Vips;

namespace HaActors.Host.Preflight;

/// <summary>The upgrade steps of CHANGELOG.md that depend on the configuration, in the same order: the most urgent come first.</summary>
internal sealed class ReleaseChanges(ConfigResult read)
{
    /// <summary>The release with which this one is compared.</summary>
    public const string Previous = "0.6";

    /// <summary>The values of <c>check --since</c>, including those that earlier releases accepted.</summary>
    public static readonly string[] Releases = ["0.3", "0.4", "0.5", Previous];

    private const int MaxSubjects = 3;

    private readonly NodeConfiguration _services = read.Settings!.Services;

    private IEnumerable<string> Sites => _services.Sites.Select(site => site.Name);

    /// <summary>Returns one line for each change that applies, with the first sites, backends or VIPs that it affects.</summary>
    public IEnumerable<string> Describe() =>
        from change in ListSecurityFixes().Concat(ListDisruptiveChanges()).Concat(ListOtherChanges())
        let subjects = change.Subjects.Distinct().ToList()
        where subjects.Count > 0
        let others = subjects.Count > MaxSubjects ? $" and {subjects.Count - MaxSubjects} more" : ""
        select $"{string.Join(", ", subjects.Take(MaxSubjects))}{others}: {change.Text}";

    private Change[] ListSecurityFixes() =>
    [
    ];

    private Change[] ListDisruptiveChanges() =>
    [
    ];

    private Change[] ListOtherChanges() =>
    [
    ];

    private IEnumerable<string> Vips(Func<VipSettings, bool> isAffected) =>
        _services.Vips.Where(isAffected).Select(vip => $"VIP {vip.Name}");

    private IEnumerable<string> Frontends(Func<FrontendSettings, bool> isAffected) =>
        _services.Frontends.Where(isAffected).Select(frontend => $"frontend {frontend.Name}");

    private IEnumerable<string> Backends(Func<BackendSettings, bool> isAffected) =>
        _services.Backends.Where(isAffected).Select(backend => backend.Site ?? $"backend {backend.Name}");

    private IEnumerable<string> Checks(Func<CheckSettings, bool> isAffected) =>
        Backends(backend => backend.Servers.Select(backend.CheckOf).Append(backend.Check).OfType<CheckSettings>().Any(isAffected));

    private sealed record Change(IEnumerable<string> Subjects, string Text);
}
