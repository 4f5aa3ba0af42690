using System.Net;
using HaActors.Actors.Messages;
using HaActors.Config.Values;
using HaActors.Net.GeoIp;
using HaActors.Net.Model;
using HaActors.Net.Traffic;

namespace HaActors.Host.Commands;

/// <summary>Executes <c>lb paths</c> and <c>lb clients</c>, which rank the recent requests of the whole cluster.</summary>
internal sealed class TopConsole(NodeConsole console)
{
    // The longest DNS name.
    private const int MaxSiteLength = 253;

    private static readonly Dictionary<string, TopOrder> Orders = new()
    {
        ["requests"] = TopOrder.Requests,
        ["latency"] = TopOrder.Latency,
        ["errors"] = TopOrder.Errors,
    };

    /// <param name="site">A site or any other host name; empty matches all.</param>
    /// <param name="by">requests, latency or errors.</param>
    public Task<CommandResult> ShowAsync(TopSubject subject, string site, string by, string count, string output) =>
        console.ExecuteAsync(output, async format =>
        {
            var isSite = console.Settings.Sites.Any(each => each.Hosts.Contains(site, StringComparer.OrdinalIgnoreCase));
            if (!isSite && (site.Length > MaxSiteLength || site.Contains('/') || (site.Contains(':') && !site.EndsWith(']'))))
                return new CommandResult(false, $"-site {site}: must be a host name, without scheme, port or path");
            if (!Orders.TryGetValue(by, out var order))
                return new CommandResult(false, $"-by {by}: must be requests, latency or errors");
            if (!Endpoints.TryParseNumber(count, 1, TopMessages.MaxRows, out var rows))
                return new CommandResult(false, $"-count {count}: must be a whole number, 1-{TopMessages.MaxRows}");

            var query = new TopMessages.GetRanking(subject, order, site.ToLowerInvariant().TrimEnd('.'));
            var (entries, missing) = await console.Ask<TopMessages.ClusterRanking>(new TopMessages.GetClusterRanking(query));
            var result = subject == TopSubject.Paths
                ? Rows.ToResult([.. entries.Take(rows).Select(PathRow.From)], format)
                : Rows.ToResult([.. entries.Take(rows).Select(ToClientRow)], format);
            return result with
            {
                Warning = missing.IsEmpty ? null : $"The requests of these nodes are not included: {string.Join(", ", missing)}.",
            };
        });

    private ClientRow ToClientRow(TopEntry entry)
    {
        var counts = entry.Counts;
        var country = CountryCodes.Format(Locate(entry.Subject, GeoIpKinds.Country));
        var asn = Locate(entry.Subject, GeoIpKinds.Asn) is > 0 and var number ? $"AS{number}" : "";
        return new(counts.Requests, counts.Errors, counts.Rejected, counts.AverageMs, counts.MaxMs, entry.Subject, country, asn);
    }

    /// <param name="client">An address or a network.</param>
    private uint Locate(string client, GeoIpKinds kind) =>
        IPAddress.TryParse(client.Split('/')[0], out var address) ? console.FindGeoIpTable(kind)?.Find(address.GetAddressBytes()) ?? 0 : 0;

    /// <param name="Site">The site, or the host name of a request that belongs to none.</param>
    internal sealed record PathRow(long Requests, long Errors, long Rejected, long AverageMs, long MaxMs, string Site, string Path)
    {
        public static PathRow From(TopEntry entry)
        {
            var counts = entry.Counts;
            return new(counts.Requests, counts.Errors, counts.Rejected, counts.AverageMs, counts.MaxMs, entry.Host, entry.Subject);
        }
    }

    /// <param name="Country">Empty if it is unknown, like the next.</param>
    internal sealed record ClientRow(
        long Requests, long Errors, long Rejected, long AverageMs, long MaxMs, string Client, string Country, string Asn);
}
