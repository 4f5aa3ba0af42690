using HaActors.Config;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy;

namespace HaActors.Host.Preflight;

/// <summary>The upgrade steps of CHANGELOG.md that depend on the configuration, in the same order: the most urgent come first.</summary>
internal sealed class ReleaseChanges(ConfigResult read)
{
    /// <summary>The release with which this one is compared.</summary>
    public const string Previous = "0.4";

    /// <summary>The values of <c>check --since</c>, including those that earlier releases accepted.</summary>
    public static readonly string[] Releases = ["0.3", Previous];

    private const int MaxSubjects = 3;

    private readonly ServiceSettings _services = read.Settings!.Services;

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
        new(
            Backends(backend => backend.Http.Route?.Login?.Host is not null),
            "the login service gets the name in its URL as Host; write its IP address if it needs the visitor's host"),
        new(
            Paths(path => path.IsGuarded),
            "the guards of a path also cover index, fallback and compressed files, and its deny adds to the site's"),
        new(
            Paths(path => path.ReplacesGuards).Intersect(Backends(backend => backend.Http.Folder is { Fallback.Length: > 0 })),
            "a path that replaces the site's guards does not replace those of a fallback file; give that file its own entry"),
        new(
            Paths(path => path is { Role: PathRole.Addition, Pattern: not null }),
            "a pattern without a target only adds its keys, and leaves each path its servers or folder"),
        new(
            Backends(backend => backend.Http.Route?.Target == RouteTarget.Servers),
            "servers no longer get a client's X-Forwarded-Prefix, and strip-prefix sets it"),
        new(
            Backends(backend => backend.Http.Folder is { RunsPhp: false }),
            "a folder no longer serves PHP files; run them with php, or offer them in an archive"),
    ];

    private Change[] ListDisruptiveChanges() =>
    [
        new(
            EachVip(vip => !TakeoverPolicy.Decide(vip, _services.Vips, _ => new(RelayEvidence.Proven)).IsEarly()),
            "failover is slower: a lost host is replaced after 3 to 4 advert intervals; fast-takeover = on restores about 50 ms"),
        new(
            EachVip(vip => vip.ElectionInterval > TimeSpan.Zero),
            "failover from a stalled process, or where heartbeats do not pass, takes 3 to 4 s; advert-interval = 50ms restores 0.2 s"),
        new(
            Vips(vip => !vip.Requires.IsEmpty),
            "a failed backend in requires no longer resets connections; on-marked-down = shutdown-sessions closes them"),
        new(
            Checks(check => check.Probe.Role?.Manager is SentinelSettings),
            "a majority of the listed Sentinels must name the primary; remove retired ones from the list"),
        new(
            Checks(check => check.Probe.Role?.Manager is PatroniSettings),
            "the last primary stays in use while Patroni is silent, and the check needs no account"),
        new(
            Checks(check => check.Probe.Role is null && check.Probe.Secrets.Any(secret => secret.Length > 0)),
            "the servers stay up if all of them refuse the check's login"),
        new(
            Backends(backend => backend is { Tls: null, Check.ClientCertificate: not null }),
            "checks use the certificate, ca-file, sni and verify of the tls block even without tls.enabled"),
        new(Checks(check => check.Probe is MailProbeSettings), "new clients avoid a server after one failed probe"),
    ];

    private Change[] ListOtherChanges() =>
    [
        new(
            Backends(backend => backend is { Servers.Length: > 1, Balancing.Failover.RepeatsRequests: true }),
            "a request is no longer repeated after silence or status 500, and sticky clients stay on a silent server; see retry-on"),
        new(Frontends(frontend => frontend.Http3), "idle HTTP/3 connections stay open for minutes, so drains and stops may take longer"),
        new(
            read.Overlay?.Files.Select(file => file.Original) ?? [],
            "a reload sends a changed file to all nodes, and a renewed certificate needs no command or deploy hook"),
        new(
            read.Overlay is null ? [] : [$"node {_services.Node.Name}"],
            "it follows the cluster's revisions unless ha.admin.apply.enabled is set to off, and does not return after node forget"),
        new(Vips(vip => vip.Requires.IsEmpty && _services.Sites.Length > 1), "it moves for its sites only if it loses none"),
    ];

    private IEnumerable<string> Paths(Func<SitePath, bool> isAffected) =>
        _services.Sites.Where(site => site.Paths.Any(isAffected)).Select(site => site.Name);

    private IEnumerable<string> Vips(Func<VipSettings, bool> isAffected) =>
        _services.Vips.Where(isAffected).Select(vip => $"VIP {vip.Name}");

    /// <summary>Joins the VIPs into one subject, so that none is left out.</summary>
    private IEnumerable<string> EachVip(Func<VipSettings, bool> isAffected) =>
        Vips(isAffected).Any() ? [string.Join(", ", Vips(isAffected))] : [];

    private IEnumerable<string> Frontends(Func<FrontendSettings, bool> isAffected) =>
        _services.Frontends.Where(isAffected).Select(frontend => $"frontend {frontend.Name}");

    private IEnumerable<string> Backends(Func<BackendSettings, bool> isAffected) =>
        _services.Backends.Where(isAffected).Select(backend => backend.Site ?? $"backend {backend.Name}");

    private IEnumerable<string> Checks(Func<CheckSettings, bool> isAffected) =>
        Backends(backend => backend.Servers.Select(backend.CheckOf).Append(backend.Check).OfType<CheckSettings>().Any(isAffected));

    private sealed record Change(IEnumerable<string> Subjects, string Text);
}
