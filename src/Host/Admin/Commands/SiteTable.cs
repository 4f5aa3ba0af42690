using System.Collections.Immutable;
using HaActors.Actors.Messages;
using HaActors.Net.Model;

namespace HaActors.Host.Admin.Commands;

/// <summary>A row of <c>site show</c>.</summary>
/// <param name="State">up; degraded if a server is down or a path has no usable server; down if the site itself has none.</param>
/// <param name="Servers">Usable and configured server addresses, as in <c>1/2</c>. Empty if the site needs no server.</param>
/// <param name="Rate">Requests in the last second, on all nodes.</param>
/// <param name="Requests">Requests since the nodes started.</param>
/// <param name="Errors">Requests that got a 5xx response or that the proxy could not complete.</param>
/// <param name="Certificate">The state in <c>certificate show</c>; "unmatched" if no certificate has the name; empty without TLS.</param>
/// <param name="Expires">The certificate's expiry time, in UTC, ISO 8601 with milliseconds.</param>
/// <param name="Aliases">Separated by spaces.</param>
/// <param name="Backends">Separated by spaces.</param>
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
    string Backends);

/// <summary>Summarizes the tables of backends and certificates by site.</summary>
internal static class SiteTable
{
    public static async Task<IReadOnlyCollection<SiteRow>> ReadAsync(NodeConsole console) => console.Settings.Sites.IsEmpty ? [] : Build(
        console.Settings.Sites,
        (await console.Ask<AdminMessages.ServerTable>(AdminMessages.GetServers.Instance)).Rows,
        (await console.Ask<AdminMessages.TrafficTable>(AdminMessages.GetTraffic.WithoutServers)).Rows,
        await console.Ask<AdminMessages.CertificateTable>(AdminMessages.GetCertificates.Instance));

    public static IReadOnlyCollection<SiteRow> Build(
        ImmutableArray<SiteSettings> sites,
        IEnumerable<AdminMessages.ServerRow> servers,
        IEnumerable<AdminMessages.TrafficRow> traffic,
        AdminMessages.CertificateTable certificates)
    {
        var serversOf = servers.ToLookup(server => server.Backend);
        var trafficOf = traffic.Where(row => row.Type == "backend").ToLookup(row => row.Backend);
        return [.. sites.Select(BuildRow)];

        SiteRow BuildRow(SiteSettings site)
        {
            var addresses = site.Backends.SelectMany(backend => serversOf[backend]).GroupBy(server => server.Address).ToList();
            var nodes = site.Backends.SelectMany(backend => trafficOf[backend]).ToList();
            var certificate = certificates.Sites.GetValueOrDefault(site.Name);
            return new SiteRow(
                site.Name,
                GetState(site, serversOf),
                addresses.Count == 0 ? "" : $"{addresses.Count(same => same.Any(ServerFindings.IsUsable))}/{addresses.Count}",
                nodes.Sum(node => node.Rate),
                nodes.Sum(node => node.Requests),
                nodes.Sum(CountFailures),
                certificate?.State ?? (site.UsesTls ? "unmatched" : ""),
                certificate?.Ends ?? "",
                string.Join(' ', site.Hosts.Skip(1)),
                string.Join(' ', site.Backends));
        }
    }

    /// <summary>Counts a connect error or an invalid response once, although it also causes a 5xx response in mode http.</summary>
    public static long CountFailures(AdminMessages.TrafficRow row) =>
        Math.Max(row.Answers5xx, row.ConnectErrors + row.BadAnswers) + row.BadRequests;

    private static string GetState(SiteSettings site, ILookup<string, AdminMessages.ServerRow> serversOf)
    {
        if (IsEmpty(site.Paths[^1].Backend))
            return "down";
        return site.Backends.Any(backend => IsEmpty(backend) || serversOf[backend].Any(ServerFindings.IsDown)) ? "degraded" : "up";

        bool IsEmpty(string backend) => serversOf.Contains(backend) && !serversOf[backend].Any(ServerFindings.IsUsable);
    }
}
