using System.Collections.Immutable;
using System.ComponentModel;
using HaActors.Actors.Findings;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Host.History;
using HaActors.Net.Common;
using HaActors.Net.Model;

namespace HaActors.Host.Commands;

/// <summary>A row of <c>site show</c>.</summary>
/// <param name="State">
/// At the nodes where its clients arrive: up; degraded if a server is down, or if a path, one of the nodes or many requests fail; down if
/// none of them can serve the site itself, or all its requests fail.
/// </param>
/// <param name="Servers">Usable and configured server addresses, as in <c>1/2</c>. Empty if the site needs no server.</param>
/// <param name="Rate">Requests in the last second, on all nodes.</param>
/// <param name="Requests">Requests since the nodes started.</param>
/// <param name="Errors">Requests that failed for the client. A failure that a retry or the cache has hidden does not count.</param>
/// <param name="Certificate">The state in <c>certificate show</c>; "unmatched" if no certificate has the name; empty without TLS.</param>
/// <param name="Expires">The certificate's expiry time, in UTC, ISO 8601 with milliseconds.</param>
/// <param name="Aliases">Separated by spaces.</param>
/// <param name="Backends">Separated by spaces.</param>
[BriefColumns("site state servers requests errors availability withoutPlanned certificate? failsOn? monitor? interval? result? "
    + "waiting? waitSeconds? routes?")]
internal sealed record SiteRow(
    string Site,
    string State,
    string Servers,
    long Rate,
    long Requests,
    long Errors,
    string Certificate,
    string Expires,
    string Aliases,
    string Backends)
{
    /// <summary>Whether all its clients are served, with a certificate that they can accept.</summary>
    public bool Served { get; init; }

    /// <summary>The nodes that cannot serve the site or one of its paths, separated by spaces.</summary>
    public string FailsOn { get; init; } = "";

    /// <summary>In percent, over 30 days. Null if no time is known.</summary>
    public double? Availability { get; init; }

    /// <summary>The same without planned downtime.</summary>
    [DisplayName("withoutPlanned")]
    public double? AvailabilityWithoutPlanned { get; init; }

    /// <summary>The URL of its monitor; empty if it has none.</summary>
    public string Monitor { get; init; } = "";

    /// <summary>The monitor's effective interval, as in <c>10s</c>. See <see cref="MonitorView"/>.</summary>
    [DisplayName("interval")]
    public string MonitorInterval { get; init; } = "";

    /// <summary>The monitor's last result. It begins with passed, failed, waiting or paused.</summary>
    [DisplayName("result")]
    public string MonitorResult { get; init; } = "";

    /// <summary>The clients in its waiting rooms, on all nodes.</summary>
    public long Waiting { get; init; }

    /// <summary>The longest wait among them.</summary>
    public long WaitSeconds { get; init; }

    /// <summary>Each route with its state, as in <c>beta=up /api@v2=down</c>. The states are those of a site, and fallback.</summary>
    public string Routes { get; init; } = "";
}

/// <summary>Adds traffic, certificates and availability to the state of each site.</summary>
internal static class SiteTable
{
    public static async Task<IReadOnlyCollection<SiteRow>> ReadAsync(NodeConsole console)
    {
        if (console.Settings.Sites.IsEmpty)
            return [];
        var month = AvailabilityStrips.OfMonth(await console.GetHistoryAsync());
        var rows = Build(
            console.Settings.Sites,
            await console.GetServiceAsync(),
            (await console.Ask<AdminMessages.TrafficTable>(AdminMessages.GetTraffic.WithoutServers)).Rows,
            await console.Ask<AdminMessages.CertificateTable>(AdminMessages.GetCertificates.Instance));
        return
        [
            .. from row in rows
               let strip = month.Build(row.Site)
               select row with { Availability = strip.Percent, AvailabilityWithoutPlanned = strip.PercentWithoutPlanned },
        ];
    }

    public static IReadOnlyCollection<SiteRow> Build(
        ImmutableArray<SiteSettings> sites,
        StatusMessages.ServiceReport service,
        IEnumerable<AdminMessages.TrafficRow> traffic,
        AdminMessages.CertificateTable certificates)
    {
        var views = StatusReport.AddCertificates(service, certificates).Sites.ToDictionary(site => site.Name);
        var trafficOf = traffic.Where(row => row.Type == TrafficType.Backend).ToLookup(row => row.Backend);
        return [.. sites.Where(site => views.ContainsKey(site.Name)).Select(BuildRow)];

        SiteRow BuildRow(SiteSettings site)
        {
            var view = views[site.Name];
            var addresses = view.Backends.SelectMany(backend => backend.Servers).GroupBy(server => server.Address).ToList();
            var usable = addresses.Count(same => same.Any(server => server.Condition == ServerCondition.Usable));
            var nodes = site.Backends.SelectMany(backend => trafficOf[backend]).ToList();
            var certificate = certificates.Sites.GetValueOrDefault(site.Name);
            return new SiteRow(
                site.Name,
                Format(view.State),
                addresses.Count == 0 ? "" : $"{usable}/{addresses.Count}",
                nodes.Sum(node => node.Rate),
                nodes.Sum(node => node.ClientRequests),
                nodes.Sum(node => node.Errors),
                certificate?.State ?? (site.UsesTls ? "unmatched" : ""),
                certificate?.Ends ?? "",
                string.Join(' ', site.Hosts.Skip(1)),
                string.Join(' ', site.Backends))
            {
                Served = view.IsServed,
                FailsOn = string.Join(' ', view.FailsOn),
                Monitor = view.Monitor?.Url ?? "",
                MonitorInterval = view.Monitor is { } monitor ? $"{monitor.IntervalSeconds}s" : "",
                MonitorResult = view.Monitor?.Result ?? "",
                Waiting = nodes.Sum(node => node.RoomClients),
                WaitSeconds = nodes.Select(node => node.RoomWaitSeconds).DefaultIfEmpty().Max(),
                Routes = DescribeRoutes(site, view),
            };
        }
    }

    public static string Format(EntryState state) => state switch
    {
        EntryState.Up => "up",
        EntryState.Degraded or EntryState.Partial => "degraded",
        _ => "down",
    };

    private static string DescribeRoutes(SiteSettings site, EntryView view) => string.Join(
        ' ',
        from path in site.Paths
        where path.Role == PathRole.Route && path.Pool == path.Backend
        join backend in view.Backends on path.Backend equals backend.Name
        select $"{path.Prefix.TrimStart('@')}={DescribeRoute(backend)}");

    private static string DescribeRoute(BackendView route) => route switch
    {
        { FallsBack: true, IsEmpty: true } => "fallback",
        { ServesClients: false } or { Downtime.End: 0 } => "down",
        _ when route.Servers.Any(server => server.IsDead) => "degraded",
        _ => "up",
    };
}
