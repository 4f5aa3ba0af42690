using HaActors.Net.Model;
using HaActors.Net.Traffic;

namespace HaActors.Host.Admin.StatsSocket;

/// <summary>A rate per client address or key, as a data type of one of HAProxy's stick tables.</summary>
/// <param name="Type">HAProxy's name, such as <c>http_req_rate</c>.</param>
/// <param name="CountsOpen">True if the source also has <c>conn_cur</c>.</param>
/// <param name="Size">The number of clients that fit.</param>
internal sealed record RateColumn(string Table, string Type, CounterSource Source, bool CountsOpen, int Size)
{
    public const string OpenType = "conn_cur";

    // The import gives the connection counters of a table their own table, with this suffix.
    private const string ConnectionSuffix = "-conns";

    /// <summary>True for the limit of a site, whose clients cannot be listed.</summary>
    public bool NeedsKey { get; init; }

    /// <summary>Lists the rates that rules track and that limits count.</summary>
    public static List<RateColumn> ListAll(NodeConfiguration settings)
    {
        var connections = settings.Frontends.SelectMany(frontend => frontend.ConnectionRules);
        var requests = settings.Frontends.SelectMany(frontend => frontend.Http?.Rules ?? [])
            .Concat(settings.Backends.SelectMany(backend => backend.Http.Rules));
        var limits = from frontend in settings.Frontends
                     from limit in frontend.Limits
                     where limit is { Key.On: StickKey.Source or StickKey.Text, Count: not LimitCount.OpenConnections }
                     let source = new CounterSource(limit.Name, limit.Period, frontend.Name, limit.Key.On == StickKey.Text)
                     select new RateColumn(limit.Table ?? frontend.Name, TypeOf(limit.Count), source, CountsOpen: false, limit.Size)
                     {
                         NeedsKey = limit.IsOfSite,
                     };
        var keys = from track in requests.Select(rule => rule.Action).OfType<HttpAction.TrackKey>()
                   let source = new CounterSource(track.Table, track.Period, Frontend: null, HasHashes: true)
                   let table = track.Table is [_, .., '-', 's', 'c', >= '0' and <= '9'] ? track.Table[..^"-sc0".Length] : track.Table
                   select new RateColumn(table, TypeOf(LimitCount.Requests), source, false, Proxy.Limits.RateTable.DefaultCapacity);
        var addresses = OfRules(connections, areConnections: true).Concat(OfRules(requests, areConnections: false));
        return [.. addresses.Concat(keys).Concat(limits).Distinct()];
    }

    private static IEnumerable<RateColumn> OfRules(IEnumerable<HttpRule> rules, bool areConnections) =>
        from track in rules.Select(rule => rule.Action).OfType<HttpAction.Track>()
        let hasSuffix = track.Table.EndsWith(ConnectionSuffix, StringComparison.Ordinal)
        select new RateColumn(
            hasSuffix ? track.Table[..^ConnectionSuffix.Length] : track.Table,
            TypeOf(areConnections || hasSuffix ? LimitCount.Connections : LimitCount.Requests),
            new CounterSource(track.Table, track.Period, Frontend: null),
            areConnections || track.CountsAsConnection,
            Proxy.Limits.RateTable.DefaultCapacity);

    private static string TypeOf(LimitCount count) => count switch
    {
        LimitCount.Connections => "conn_rate",
        LimitCount.Requests => "http_req_rate",
        LimitCount.Errors => "http_err_rate",
        _ => "bytes_out_rate",
    };
}
