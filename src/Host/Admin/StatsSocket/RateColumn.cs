using HaActors.Net.Model;
using HaActors.Net.Traffic;

namespace HaActors.Host.Admin.StatsSocket;

/// <summary>A rate per client address or key, as a data type of one of HAProxy's stick tables.</summary>
/// <param name="Type">HAProxy's name, such as <c>http_req_rate</c>.</param>
internal sealed record RateColumn(string Table, string Type, CounterSource Source)
{
    public const string OpenType = "conn_cur";

    /// <summary>True if the source also has <c>conn_cur</c>.</summary>
    public bool CountsOpen { get; private init; }

    /// <summary>The number of clients that fit.</summary>
    public int Size { get; private init; } = LimitSettings.DefaultSize;

    /// <summary>True for the limit of a site, whose clients cannot be listed.</summary>
    public bool NeedsKey { get; private init; }

    /// <summary>Lists the rates that rules track and that limits count.</summary>
    public static List<RateColumn> ListAll(NodeConfiguration settings)
    {
        var onConnections = settings.Frontends.SelectMany(frontend => frontend.ConnectionRules).Select(rule => rule.Action.Counter);
        var onRequests = settings.Frontends.SelectMany(frontend => frontend.Http?.Rules ?? [])
            .Concat(settings.Backends.SelectMany(backend => backend.Http.Rules))
            .Select(rule => rule.Action.Counter);
        RateColumn[] all =
        [
            .. onConnections.OfType<RuleCounter>().Select(OfConnectionRule),
            .. onRequests.OfType<RuleCounter>().OrderBy(counter => counter.HasHashes).Select(OfRequestRule),
            .. settings.Frontends.SelectMany(frontend => frontend.Limits.Where(HasRate), OfLimit),
        ];
        return [.. all.Distinct()];
    }

    private static RateColumn OfConnectionRule(RuleCounter track) =>
        OfRequestRule(track) with { Type = TypeOf(LimitCount.Connections), CountsOpen = true };

    private static RateColumn OfRequestRule(RuleCounter track)
    {
        var type = TypeOf(track.IsConnectionRate ? LimitCount.Connections : LimitCount.Requests);
        var source = new CounterSource(track.Table, track.Period, Frontend: null, track.HasHashes);
        return new RateColumn(track.StickTable, type, source)
        {
            CountsOpen = track.CountsOpen,
            Size = track.Size ?? LimitSettings.DefaultSize,
        };
    }

    private static bool HasRate(LimitSettings limit) => limit.Count != LimitCount.OpenConnections;

    private static RateColumn OfLimit(FrontendSettings frontend, LimitSettings limit)
    {
        var source = new CounterSource(limit.Name, limit.Period, frontend.Name, HasHashes: limit.Key.On != StickKey.Source);
        return new RateColumn(limit.Table ?? frontend.Name, TypeOf(limit.Count), source) { Size = limit.Size, NeedsKey = limit.IsOfSite };
    }

    private static string TypeOf(LimitCount count) => count switch
    {
        LimitCount.Connections => "conn_rate",
        LimitCount.Requests => "http_req_rate",
        LimitCount.Errors => "http_err_rate",
        _ => "bytes_out_rate",
    };
}
