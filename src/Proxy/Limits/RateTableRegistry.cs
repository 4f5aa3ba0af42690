using HaActors.Net.Model;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Limits;

namespace HaActors.Proxy.Limits;

/// <summary>The tables that tracking rules refer to by name. They are shared by all loops and survive reloads. Thread-safe.</summary>
internal sealed class RateTableRegistry
{
    // Weak, so that a table is freed with the last rule that uses it.
    private readonly Dictionary<(string Frontend, string Name, TimeSpan? Period, bool HasHashes), WeakReference> _tables = [];

    /// <summary>The tables in which the active configuration counts.</summary>
    public RateTable[] Active { get; private set; } = [];

    /// <summary>Describes a table as a limit without a threshold.</summary>
    /// <param name="hasHashes">True for <c>track</c>. Its keys have their own tables, so that they never evict addresses.</param>
    public static LimitSettings Describe(string name, TimeSpan period, bool hasHashes, int? size = null)
    {
        var key = new LimitKey(hasHashes ? StickKey.Text : StickKey.Source, Length6: 128);
        return new LimitSettings(name, key, LimitCount.Requests, 0, period, new LimitAction.Log())
        {
            Size = size ?? LimitSettings.DefaultSize,
        };
    }

    /// <summary>Lists the tables in which a configuration's rules and scripts count, each with the largest size that it is given.</summary>
    public static List<(string Frontend, LimitSettings Limit)> ListTables(ProxyConfiguration configuration)
    {
        var all = configuration.Frontends.SelectMany(frontend => frontend.ConnectionRules.Concat(frontend.Http?.Rules ?? []))
            .Concat(configuration.Pools.Values.SelectMany(pool => pool.Http.Rules))
            .Select(rule => rule.Action.Counter).OfType<RuleCounter>();
        return
        [
            .. from rule in all
               group rule.Size by (rule.Table, rule.Period, rule.HasHashes) into sizes
               select (LimitCountBatch.Tracked, Describe(sizes.Key.Table, sizes.Key.Period, sizes.Key.HasHashes, sizes.Max())),
            .. from script in configuration.ListScripts()
               from counter in script.Counters
               select (LimitCountBatch.Scripted, Describe(script, counter)),
        ];
    }

    public void Activate(List<(string Frontend, LimitSettings Limit)> tables)
    {
        Active = [.. tables.Select(table => GetRates(table.Frontend, table.Limit))];
        foreach (var (rates, (_, settings)) in Active.Zip(tables))
            rates.Resize(settings.Size, Environment.TickCount64);
    }

    public RateTable GetRates(string name, TimeSpan period, bool hasHashes = false) =>
        GetRates(LimitCountBatch.Tracked, Describe(name, period, hasHashes));

    /// <summary>Unlike the table of a rule, that of a script has the counts of all nodes.</summary>
    public RateTable GetRates(ScriptSettings script, ScriptCounter counter) =>
        GetRates(LimitCountBatch.Scripted, Describe(script, counter));

    public OpenConnections GetConnectionCounts(string name) =>
        GetOrAdd((LimitCountBatch.Tracked, name, null, false), () => new OpenConnections());

    private static LimitSettings Describe(ScriptSettings script, ScriptCounter counter) =>
        Describe($"{script.Name}.counters.{counter.Name}", counter.Period, hasHashes: true, counter.Size);

    private RateTable GetRates(string frontend, LimitSettings table)
    {
        var hasHashes = table.Key.On == StickKey.Text;
        return GetOrAdd(
            (frontend, table.Name, table.Period, hasHashes),
            () => new RateTable(frontend, table with { Size = LimitSettings.DefaultSize })
            {
                Connections = hasHashes ? null : GetConnectionCounts(table.Name),
            });
    }

    private T GetOrAdd<T>((string Frontend, string Name, TimeSpan? Period, bool HasHashes) key, Func<T> create)
    {
        lock (_tables)
        {
            if (_tables.GetValueOrDefault(key)?.Target is T known)
                return known;
            foreach (var freed in _tables.Where(each => !each.Value.IsAlive))
                _tables.Remove(freed.Key);
            var table = create();
            _tables[key] = new WeakReference(table);
            return table;
        }
    }
}
