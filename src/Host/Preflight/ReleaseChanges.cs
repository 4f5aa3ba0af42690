using HaActors.Config;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Net.Model.Vips;

namespace HaActors.Host.Preflight;

/// <summary>The upgrade steps of CHANGELOG.md that depend on the configuration, in the same order: the most urgent come first.</summary>
internal sealed class ReleaseChanges(ConfigResult read)
{
    /// <summary>The release with which this one is compared.</summary>
    public const string Previous = "0.5";

    /// <summary>The values of <c>check --since</c>, including those that earlier releases accepted.</summary>
    public static readonly string[] Releases = ["0.3", "0.4", Previous];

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
        new(
            read.Overlay?.Files.Select(file => file.Original) ?? [],
            "a reload refuses a change that did not begin from the cluster's version; edit and config rollback --to keep that version"),
        .. _services.Sites.SelectMany(site => new PathChanges(site).List()).Select(each => new Change([each.Subject], each.Text)),
        new(
            Backends(backend => backend.Discovery is NodeDiscovery && _services.Node.Interface == "lo"),
            "to-nodes connects to the machine's address, not 127.0.0.1; let the server listen there, or write to = \"127.0.0.1:PORT\""),
        new(
            from site in _services.Sites
            where site.Paths.Any(path => path.RunsScripts == true) && site.Paths[..^1].Any(path => path.RunsScripts == false)
            select site.Name,
            "no rewrite or pattern runs a script in a path with only root; give such a script an entry with php"),
        new(
            Backends(backend => backend.Http.Folder is not null),
            "names that contain .php are hidden unless they end like an asset, and links out of the root get 403"),
    ];

    private Change[] ListDisruptiveChanges() =>
    [
        new(
            Backends(backend => backend.Check?.Probe is MysqlProbeSettings { Role.Required: DatabaseRole.Primary }
                && backend.Servers.Any(server => server.Backup) && backend.Servers.Count(server => !server.Backup) <= 1),
            "Galera keeps one writer until it fails or is drained, and then closes its sessions; a returning server does not take over"),
        new(
            Checks(check => check.Probe is DnsProbeSettings { IsGeneric: true }),
            "the DNS check asks for localhost, and passes without the Internet; check.query = \".\" restores the former query"),
        new(
            Backends(backend => backend.Http.Php?.Root.Split('/').Contains("current") == true),
            "FPM gets the target of the link current, so it must see the folder around that link"),
        new(
            Vips(vip => vip is { HasDerivedId: true, ListensFirst: true }),
            "if all nodes are stopped for the upgrade, the first start listens for 3.5 s, and waits if the id or the address is in use"),
    ];

    private Change[] ListOtherChanges() =>
    [
        new(
            Backends(backend => backend.Http.Php is not null),
            "large uploads and slow downloads use temporary files in the state folder, and X-Accel-Redirect gets 502"),
        new(
            Vips(vip => vip.Requires.IsEmpty && _services.Frontends.Any(frontend => frontend.ServiceProtocol is not null)),
            "it now leaves a node that cannot serve one of its services, if the move loses nothing else; set requires to prevent that"),
        new(
            Backends(backend => backend is { Site: not null, Balance: BalanceAlgorithm.LeastBusy, Servers.Length: > 1 }),
            "a busy server leaves its turns to the others; backend.balance = roundrobin restores strict turns"),
        new(
            _services.Alerts is { MailTo.IsEmpty: false, MailFrom: "" } ? ["ha.alerts.mail"] : [],
            "the sender is now the login, or haactors@ with the host's full name. Set ha.alerts.mail-from to choose it."),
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
