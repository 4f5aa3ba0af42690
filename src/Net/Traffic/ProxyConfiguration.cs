using System.Collections.Immutable;
using System.Text.Json.Serialization;
using HaActors.Net.Model;

namespace HaActors.Net.Traffic;

/// <summary>Everything that the proxy serves. A request or TCP session uses one configuration from its start to its end.</summary>
/// <param name="Pools">By backend.</param>
public sealed record ProxyConfiguration(
    ImmutableArray<FrontendSettings> Frontends, ImmutableDictionary<string, ServerPool> Pools, ClientLists Clients)
{
    public static readonly ProxyConfiguration Empty = new([], [], ClientLists.None);

    /// <summary>The frontends that do not listen, because they are drained or the node is stopping.</summary>
    public ImmutableHashSet<string> Closed { get; init; } = [];

    /// <summary>For the node, which supplies their copies. They can hold credentials, so the worker does not get them.</summary>
    [JsonIgnore]
    public ImmutableArray<ListDownload> Downloads { get => field.IsDefault ? [] : field; init; }

    public IEnumerable<FrontendSettings> Listening() => Frontends.Where(frontend => !Closed.Contains(frontend.Name));

    /// <summary>Lists the scripts that rules and logins call.</summary>
    public IEnumerable<ScriptSettings> ListScripts()
    {
        var http = Frontends.Select(frontend => frontend.Http).OfType<HttpRuleSettings>().Concat(Pools.Values.Select(pool => pool.Http));
        return http.SelectMany(settings => settings.Rules.Concat(settings.ResponseRules))
            .Concat(Frontends.SelectMany(frontend => frontend.ConnectionRules.Append(frontend.Login?.Script)))
            .Select(rule => rule?.Action.Script).OfType<ScriptSettings>().DistinctBy(script => script.Name);
    }

    /// <summary>True if both configurations have this frontend, with the same endpoints in the same data plane.</summary>
    public bool HasSameEndpoints(string frontend, ProxyConfiguration other) =>
        Find(frontend) is { } own
        && other.Find(frontend) is { } theirs
        && own.Endpoints.SequenceEqual(theirs.Endpoints)
        && (own.Kernel is null) == (theirs.Kernel is null);

    public ProxyConfiguration WithOpen(string frontend) => this with { Closed = Closed.Remove(frontend) };

    public ProxyConfiguration WithClosed(string frontend) => this with { Closed = Closed.Add(frontend) };

    /// <summary>Takes the servers of a pool. A pool of another revision only supplies the health of the common servers.</summary>
    public ProxyConfiguration WithServers(ServerPool pool) => Pools.TryGetValue(pool.Name, out var own)
        ? this with { Pools = Pools.SetItem(pool.Name, own.Revision == pool.Revision ? pool : own.WithHealthOf(pool)) }
        : this;

    private FrontendSettings? Find(string frontend) => Frontends.FirstOrDefault(each => each.Name == frontend);
}
