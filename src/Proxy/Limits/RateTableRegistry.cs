using HaActors.Net.Model;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Limits;

namespace HaActors.Proxy.Limits;

/// <summary>The tables that tracking rules refer to by name. They are shared by all loops and survive reloads. Thread-safe.</summary>
internal sealed class RateTableRegistry
{
    // Weak, so that a table is freed with the last rule that uses it.
    private readonly Dictionary<(string Name, TimeSpan? Period, bool HasHashes), WeakReference> _tables = [];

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

    /// <summary>Lists the tables in which a configuration's rules count, each with the largest size that a rule gives it.</summary>
    public static List<LimitSettings> ListTables(ProxyConfiguration configuration)
    {
        var all = configuration.Frontends.SelectMany(frontend => frontend.ConnectionRules.Concat(frontend.Http?.Rules ?? []))
            .Concat(configuration.Pools.Values.SelectMany(pool => pool.Http.Rules))
            .Select(rule => rule.Action.Counter).OfType<RuleCounter>();
        return
        [
            .. from rule in all
               group rule.Size by (rule.Table, rule.Period, rule.HasHashes) into sizes
               select Describe(sizes.Key.Table, sizes.Key.Period, sizes.Key.HasHashes, sizes.Max()),
        ];
    }

    public void Activate(List<LimitSettings> tables)
    {
        Active = [.. tables.Select(table => GetRates(table.Name, table.Period, table.Key.On == StickKey.Text))];
        foreach (var (rates, settings) in Active.Zip(tables))
            rates.Resize(settings.Size, Environment.TickCount64);
    }

    public RateTable GetRates(string name, TimeSpan period, bool hasHashes = false) => GetOrAdd(
        (name, period, hasHashes),
        () => new RateTable(LimitCountBatch.Tracked, Describe(name, period, hasHashes))
        {
            Connections = hasHashes ? null : GetConnectionCounts(name),
        });

    public OpenConnections GetConnectionCounts(string name) => GetOrAdd((name, null, false), () => new OpenConnections());

    private T GetOrAdd<T>((string Name, TimeSpan? Period, bool HasHashes) key, Func<T> create)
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
