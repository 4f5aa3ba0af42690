using System.Text.RegularExpressions;
using HaActors.Config;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Host.Preflight;

/// <summary>The upgrade steps of release 0.12.</summary>
internal sealed class ChangesSince011(ConfigResult read) : ReleaseChanges("0.11", read)
{
    protected override Change[] ListChanges() =>
    [
        .. ListQuotas(),
        new(
            Backends(backend => backend.Http.Route is { SharedCookies.IsEmpty: false } or { SharedTables.IsEmpty: false }),
            "paths with the same servers now share their sessions; existing cookies and entries stay valid"),
        new(
            Backends(backend => backend.Http.ServerErrorPages.Any(page => !page.Content.IsEmpty)),
            "server-error-pages no longer carry the server's Content-Security-Policy; to keep one, set it in headers"),
        new(
            Backends(backend => backend.Site is not null && backend.Http.ErrorFiles.ContainsKey(429)),
            "the page for 429 in backend.error-files now also applies to limits"),
        new(
            Frontends(frontend => TracksAddressAsText(frontend.Http))
                .Concat(Backends(backend => TracksAddressAsText(backend.Http) || ReadsAddressAsText(backend.Balancing.Stick?.Name))),
            "an imported key counts a header's whole text; if HAProxy's table had the type ip or ipv6, add ,ipv4 or ,ipv6 before the ]"),
        new(
            Backends(HoldsThroughProgram),
            "replace the notify-down that sets maint with hold-failed-servers = on; a node that loses its link closes the service"),
        new(
            Backends(backend => backend.Check?.Probe is MysqlProbeSettings { Role.NeedsWrites: true } && backend.Servers.Length != 1),
            "with Group Replication, a writable server outside its group now gets no writes even if it has a replication channel"),
        new(
            Backends(FreesEventStreams),
            "a closed event stream now frees its slot at once; if each occupies a worker, write abandoned-requests = keep-open"),
        new(
            Settings.Admin.HaproxySocket is null ? [] : ["ha.admin.haproxy-socket"],
            "show info now says Name: HAProxy; a script that recognizes a node by that field must read HaActors_release"),
        new(Backends(WarningChecks.WarnIfFull),
            "a database that has too many clients for the delay of alerts now causes a warning. check.full-warning = off turns it off."),
        new(Backends(WarningChecks.WarnOfExpiry),
            "status and alerts now warn before a server's certificate expires. check.expiry-warning = 0s turns that off."),
        new(Sites(site => site.Monitor is { FollowsRedirects: true }),
            "a monitor that begins to end in a redirect loop now causes a warning. With monitor-expect-status, it follows no redirect."),
    ];

    private static bool HoldsThroughProgram(BackendSettings backend)
    {
        var command = string.Join(' ', backend.Notify.Down);
        return command.Contains("set-server", StringComparison.Ordinal) && command.Contains("maint", StringComparison.Ordinal);
    }

    private IEnumerable<Change> ListQuotas()
    {
        if (!Services.Frontends.SelectMany(frontend => frontend.Limits).Any(limit => limit.Count == LimitCount.Errors))
            return [];
        var rules = Services.Frontends.SelectMany(frontend => frontend.Http?.Rules ?? [])
            .Concat(Services.Backends.SelectMany(backend => backend.Http.Rules));
        return rules.Where(rule => rule.Quotas().Any()).Select(rule => rule.Description).Distinct().Select(text => new Change(
            [.. Frontends(frontend => Has(frontend.Http, text)), .. Backends(backend => Has(backend.Http, text))],
            $"the rule \"{text}\" no longer counts for http-err-rate; to keep the ban, write \"deny 429 as-error\", "
            + "or \"return 429\" while nodes of 0.11 remain"));

        static bool Has(HttpRuleSettings? settings, string text) => settings?.Rules.Any(rule => rule.Description == text) == true;
    }

    private bool FreesEventStreams(BackendSettings backend) =>
        backend.Http is { Php: null, OnAbandoned: AbandonAction.HalfClose } && IsHttp(backend)
        && backend.Servers.Append(backend.ServerDefaults).Any(server => server.MaxConnections > 0);

    private static bool TracksAddressAsText(HttpRuleSettings? http) =>
        http is not null && http.Rules.Any(rule => ReadsAddressAsText((rule.Action as HttpAction.TrackKey)?.Key));

    // The import did not keep the table's type, so the header's name has to tell.
    private static bool ReadsAddressAsText(string? key) =>
        Regex.IsMatch(key ?? "", @"^raw %\[f?hdr\([^)]*(forwarded|ip\b|addr)(?!.*,ip)", RegexOptions.IgnoreCase);
}
