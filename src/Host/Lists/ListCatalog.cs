using HaActors.Net.Files;
using HaActors.Net.Model;
using HaActors.Net.Traffic;
using HaActors.Proxy.Protocol;
using HaActors.Proxy.Rules;

namespace HaActors.Host.Lists;

/// <summary>The lists and maps of one configuration, numbered in the order of their first use. Not thread-safe.</summary>
internal sealed class ListCatalog(FileSnapshot files)
{
    private readonly Dictionary<string, ListCondition> _conditions = [];
    private readonly OrderedDictionary<string, RuntimeList> _lists = [];

    // The lists of each parsed condition. The same instance in the next configuration proves that the files were not read again.
    private readonly Dictionary<ListOrigin, ListCondition> _origins = new(ReferenceEqualityComparer.Instance);

    public IEnumerable<RuntimeList> Lists => _lists.Values;

    public IEnumerable<RuntimeList> Live => Lists.Where(list => list.IsLive);

    /// <param name="files">Has the content of the maps.</param>
    /// <param name="read">Reads the file of a list.</param>
    public static ListCatalog Create(
        ProxyConfiguration configuration, FileSnapshot files, IEnumerable<MapUse> maps, ListOptions options, Func<string, byte[]> read)
    {
        var catalog = new ListCatalog(files);
        foreach (var (condition, scope) in ListConditions(configuration))
            Add(condition, scope);
        // The next download would undo a script's change.
        foreach (var map in maps.Where(map => !ListSource.IsDownload(map.File)))
        {
            var list = GetList(map.File);
            list.Maps.Add(map);
            list.Content = files.Contents[map.File];
        }

        return catalog;

        void Add(HttpCondition? root, RuleKind? scope)
        {
            foreach (var each in root?.WithLists() ?? [])
                catalog.AddCondition(each.Origin!, scope, GetList);
            foreach (var first in root?.Leaves.OfType<HttpCondition.FirstRequest>() ?? [])
                Add(first.Test, scope: null);
        }

        RuntimeList GetList(string file)
        {
            var name = options.OriginalOf(file);
            return catalog.Find(name) ?? (catalog._lists[name] = new RuntimeList(catalog._lists.Count, name, file, read));
        }
    }

    public RuntimeList? Find(string name) => _lists.GetValueOrDefault(name);

    /// <summary>Takes the content of the lists whose conditions both configurations share.</summary>
    public void InheritContent(ListCatalog earlier)
    {
        foreach (var (_, condition) in _origins.Where(each => earlier._origins.ContainsKey(each.Key)))
        {
            foreach (var list in condition.Lists.Values)
                list.Content ??= earlier.Find(list.Name)?.Content;
        }
    }

    /// <summary>Describes the whole content of some lists, for the rules that use them.</summary>
    public WorkerRequest.ChangeLists DescribeWhole(IReadOnlyCollection<RuntimeList> lists)
    {
        var conditions = lists.SelectMany(list => list.Conditions).Distinct().ToList();
        return new(
            [.. conditions.Select(condition => condition.DescribeWhole())],
            [.. lists.SelectMany(list => list.DescribeMaps(delta: null))],
            FilesOf(conditions));
    }

    public WorkerRequest.ChangeLists Describe(RuntimeList list, ListDelta delta) =>
        new([.. list.Conditions.Select(each => each.Describe(list, delta))], [.. list.DescribeMaps(delta)], FilesOf(list.Conditions));

    /// <summary>Makes a worker drop the changes of all lists that are not live.</summary>
    public WorkerRequest.RetainLists DescribeLive() => new(
        [.. _conditions.Values.Where(condition => condition.IsLive).Select(condition => condition.Key)],
        [.. Live.SelectMany(list => list.Maps, (_, map) => map.File)]);

    private static IEnumerable<(HttpCondition? Condition, RuleKind? Scope)> ListConditions(ProxyConfiguration configuration)
    {
        var pools = configuration.Pools.Values.OrderBy(pool => pool.Name, StringComparer.Ordinal).ToList();
        return configuration.Frontends.SelectMany(OfFrontend)
            .Concat(pools.SelectMany(pool => OfRules(pool.Http)))
            .Concat(pools.Select(OfStick))
            .Concat(pools.Select(pool => (pool.Http.Route?.WaitingRoom?.Admitted, (RuleKind?)RuleKind.Request)));

        static IEnumerable<(HttpCondition?, RuleKind?)> OfFrontend(FrontendSettings frontend) =>
        [
            .. Of(frontend.ConnectionRules, frontend.Http is null ? RuleKind.Connection : RuleKind.HttpConnection),
            .. OfRules(frontend.Http),
            .. frontend.Limits.Select(limit => (limit.When, (RuleKind?)LimitScope(limit))),
            (frontend.Http?.MonitorFail, null),
        ];

        static (HttpCondition?, RuleKind?) OfStick(ServerPool pool) =>
            (pool.Balancing.Stick?.When, pool.Balancing.Stick is { NeedsHttp: true } ? RuleKind.Request : RuleKind.HttpConnection);

        static IEnumerable<(HttpCondition?, RuleKind?)> OfRules(HttpRuleSettings? http) =>
            http is null ? [] : Of(http.Rules, RuleKind.Request).Concat(Of(http.ResponseRules, RuleKind.Response));

        static IEnumerable<(HttpCondition?, RuleKind?)> Of(IEnumerable<HttpRule> rules, RuleKind? scope) =>
            rules.Select(rule => (rule.When, scope));

        static RuleKind LimitScope(LimitSettings limit) =>
            limit.Count is LimitCount.Requests or LimitCount.Errors ? RuleKind.Request : RuleKind.HttpConnection;
    }

    private FileSnapshot FilesOf(List<ListCondition> conditions) =>
        conditions.Exists(condition => condition.ReadsMap) ? files : FileSnapshot.Empty;

    private void AddCondition(ListOrigin origin, RuleKind? scope, Func<string, RuntimeList> getList)
    {
        if (!_conditions.TryGetValue(origin.Key, out var condition))
        {
            condition = _conditions[origin.Key] = new ListCondition(origin, files);
            foreach (var file in origin.Files)
                condition.Lists[file] = getList(file);
            foreach (var list in condition.Lists.Values.Distinct())
                list.Conditions.Add(condition);
        }

        _origins[origin] = condition;
        if (scope is { } kind)
            condition.Scopes.Add(kind);
    }
}
