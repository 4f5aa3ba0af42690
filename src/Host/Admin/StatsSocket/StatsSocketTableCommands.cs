using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using HaActors.Actors.Admin.Haproxy;
using HaActors.Actors.Messages;
using HaActors.Net.Traffic;

namespace HaActors.Host.Admin.StatsSocket;

/// <summary>
/// <c>show table</c> and <c>clear table</c>. One table of HAProxy stands for the stick entries of a backend and for the rates that have
/// the same name. Both commands concern only this node.
/// </summary>
internal sealed class StatsSocketTableCommands(StatsSocketContext source)
{
    private const string ServerType = "server_id";
    private const string KeyAdvice = "The rates of a site's rate-limit are selected only with: key KEY.";

    public async Task<string> ShowAsync(string[] words, StatsSocketSessionState session)
    {
        var tables = await ListTablesAsync();
        if (words.Length == 0)
            return string.Concat(await Task.WhenAll(tables.Select(async each => FormatHeader(each, await ReadRatesAsync(each)))));

        var table = Find(tables, words[0]);
        var selection = TableSelection.Parse(words[1..], table.ListTypes());
        var rates = await ReadRatesAsync(table);
        var (sticking, warning) = await ReadStickEntriesAsync(table, selection.Key);
        var selectedRates = selection.Key is null ? rates : await ReadRatesAsync(table, selection.Key);
        var rows = MergeAndFilter([.. sticking, .. selectedRates], selection);
        if (selection.Key is not null && rows.Count == 0)
            return "";

        var text = new StringBuilder(FormatHeader(table, rates));
        foreach (var (index, row) in rows.Index())
            text.Append(CultureInfo.InvariantCulture, $"0x{index + 1:x}: key={row.Key} use=0 exp={row.ExpiresMs} {row.Text}\n");
        if (warning is not null)
            text.Append(CultureInfo.InvariantCulture, $"# {warning}\n");
        if (OmitsRates(table, selection))
            text.Append($"# {KeyAdvice}\n");
        return text.ToString();
    }

    public async Task<string> ClearAsync(string[] words, StatsSocketSessionState session)
    {
        if (words.Length == 0)
        {
            throw new StatsSocketCommandException(
                "Required arguments: <table> \"data.<store_data_type>\" <operator> <value> or <table> key <key>");
        }

        var table = Find(await ListTablesAsync(), words[0]);
        var selection = TableSelection.Parse(words[1..], table.ListTypes());
        var clearsAll = selection is { Key: null, Filters: [] };
        var (sticking, warning) = clearsAll ? (new List<Row>(), null) : await ReadStickEntriesAsync(table, selection.Key);
        var rows = clearsAll ? [] : MergeAndFilter([.. sticking, .. await ReadRatesAsync(table, selection.Key)], selection);
        var sources = clearsAll ? table.Sources : table.Restrict(selection.Key).Sources;
        var query = new ProxyQuery.ClearTable(sources, table.Stick?.Backend, [.. rows.Select(row => row.Key)], clearsAll);
        if (!await source.RequiredWorker.AskAsync(query))
            throw new StatsSocketCommandException("This node has no worker at the moment.");
        if (!clearsAll && OmitsRates(table, selection))
            return $"{KeyAdvice}\n";
        return warning is null ? "" : $"Only the first {RowLimitedReply.MaxRows} stick entries were searched.\n";
    }

    private static bool OmitsRates(Table table, TableSelection selection) =>
        selection.Key is null && table.Rates.Exists(rate => rate.NeedsKey);

    /// <summary>Joins the stick entry and the rates of each key into one row.</summary>
    private static List<Row> MergeAndFilter(List<Row> rows, TableSelection selection) =>
    [
        .. rows.GroupBy(row => row.Key)
            .Select(same => new Row(same.Key, same.Max(row => row.ExpiresMs), [.. same.SelectMany(row => row.Values)]))
            .Where(row => selection.Filters.TrueForAll(filter => filter.Holds(row.GetNumber(filter.Type)))),
    ];

    private static string FormatHeader(Table table, List<Row> rates) =>
        $"# table: {table.Name}, type: {table.KeyType}, size:{table.Size}, used:{Math.Max(table.Stick?.Used ?? 0, rates.Count)}\n";

    // The import replaces the characters that a name cannot have.
    private Table Find(List<Table> tables, string name)
    {
        var imported = string.Concat(name.Select(each => char.IsAsciiLetterOrDigit(each) || each == '_' ? each : '-')).TrimStart('-', '_');
        return tables.Find(table => table.Name == source.ResolveBackend(name)) ?? tables.Find(table => table.Name == imported)
            ?? throw new StatsSocketCommandException("No such table");
    }

    private async Task<List<Table>> ListTablesAsync()
    {
        var sticking = (await source.RequiredConsole.Ask<AdminMessages.StickTables>(AdminMessages.GetStickTables.Instance)).Rows;
        var rates = RateColumn.ListAll(source.RequiredConsole.Settings).ToLookup(rate => rate.Table);
        var names = sticking.Select(table => table.Backend).Union(rates.Select(table => table.Key));
        return [.. names.Select(name => new Table(name, sticking.FirstOrDefault(table => table.Backend == name), [.. rates[name]]))];
    }

    private async Task<List<Row>> ReadRatesAsync(Table table, string? key = null)
    {
        table = table.Restrict(key);
        if (table.Rates.Count == 0)
            return [];
        var counts = await source.RequiredWorker.AskAsync(new ProxyQuery.ReadClientCounts(table.Sources, key));
        return [.. counts.GroupBy(count => count.Key).Select(own => new Row(own.Key, own.Max(each => each.ExpiresMs), ListValues(own)))];

        // A rule and a limit may count the same rate. The higher count is the one that refuses the client.
        List<Value> ListValues(IEnumerable<ClientCount> own)
        {
            var values = table.Rates.SelectMany((rate, i) => ToValues(rate, own.FirstOrDefault(count => count.Source == i)));
            return [.. values.GroupBy(value => value.Label, (_, same) => same.MaxBy(value => value.Number)!)];
        }

        static IEnumerable<Value> ToValues(RateColumn rate, ClientCount? count)
        {
            yield return new Value(rate.Type, $"{rate.Type}({(long)rate.Source.Period.TotalMilliseconds})", count?.Rate ?? 0);
            if (rate.CountsOpen)
                yield return new Value(RateColumn.OpenType, RateColumn.OpenType, count?.Open ?? 0);
        }
    }

    private async Task<(List<Row> Rows, string? Warning)> ReadStickEntriesAsync(Table table, string? key)
    {
        if (table.Stick is null)
            return ([], null);
        var query = new AdminMessages.GetStickEntries(table.Name, key, null);
        var entries = await source.RequiredConsole.Ask<AdminMessages.StickEntries>(query);
        var servers = (await source.ReadStatsAsync()).Lines.Where(line => line.GetValue("pxname") == table.Name)
            .ToLookup(line => line.GetValue("svname"), line => line.GetValue("sid"));
        return ([.. entries.Rows.Select(ToRow)], entries.Warning);

        Row ToRow(AdminMessages.StickRow entry)
        {
            var id = long.Parse(servers[entry.Server].FirstOrDefault("0"), CultureInfo.InvariantCulture);
            return new Row(entry.Key, (long)(entry.Expires * 1000), [new Value(ServerType, ServerType, id, $" server_key={entry.Server}")]);
        }
    }

    private sealed record Table(string Name, AdminMessages.StickTableRow? Stick, List<RateColumn> Rates)
    {
        public string KeyType => Stick?.Type ?? (Rates.Exists(rate => rate.Source.HasHashes) ? "string" : "ip");

        public ImmutableArray<CounterSource> Sources => [.. Rates.Select(rate => rate.Source)];

        public int Size => Stick?.Size ?? Rates.Max(rate => rate.Size);

        /// <summary>Returns the data types that a filter can name.</summary>
        public HashSet<string> ListTypes()
        {
            var types = Rates.Select(rate => rate.Type).ToHashSet();
            if (Rates.Exists(rate => rate.CountsOpen))
                types.Add(RateColumn.OpenType);
            if (Stick is not null)
                types.Add(ServerType);
            return types;
        }

        /// <summary>Leaves out the rates that a command without a key cannot reach.</summary>
        public Table Restrict(string? key) => key is null ? this with { Rates = Rates.FindAll(rate => !rate.NeedsKey) } : this;
    }

    private sealed record Value(string Type, string Label, long Number, string Suffix = "");

    private sealed record Row(string Key, long ExpiresMs, List<Value> Values)
    {
        public string Text => string.Join(' ', Values.Select(value => $"{value.Label}={value.Number}{value.Suffix}"));

        public long GetNumber(string type) => Values.Find(value => value.Type == type)?.Number ?? 0;
    }
}
