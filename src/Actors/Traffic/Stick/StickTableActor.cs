using System.Collections.Immutable;
using System.Text;
using Akka.Actor;
using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Replication;
using HaActors.Net.Common;
using HaActors.Net.Model;
using HaActors.Net.Traffic;

namespace HaActors.Actors.Traffic.Stick;

/// <summary>
/// Replicates the stick tables and answers queries about them. One per node. Changes are collected once per interval, so a client that
/// reaches another node within that time may not be known there yet.
/// </summary>
internal sealed class StickTableActor : ReplicatedTableActor<StickEntry>
{
    // The maximum number of changed entries replicated per interval. Further entries stay marked as changed until the next interval.
    private const int MaxChangesPerInterval = 50_000;

    private const int EntriesPerRead = 1000;

    // Delays the check of the table sizes, which is expensive because counting the entries scans every table.
    private static readonly TimeSpan SizeCheckDelay = TimeSpan.FromSeconds(10);

    private readonly IDataPlane _dataPlane;
    private readonly TimeProvider _time;
    private readonly NodeTimings _timings;

    // During a start or reload, a peer may send entries for a stick table that this node does not have yet. Those entries are discarded,
    // except for one sample per table, which is kept here. Once a sample can be merged, this node has the table too, and it asks the peers
    // for full copies.
    private readonly Dictionary<string, StickEntry> _unmatched = [];
    private TimeSpan _interval;
    private bool _isPolling;
    private bool _haveTablesChanged;

    public StickTableActor(ReplicationContext context, IDataPlane dataPlane, NodeConfiguration settings, NodeTimings timings)
        : base("stick tables", context)
    {
        (_dataPlane, _time, _timings) = (dataPlane, context.Time, timings);
        _interval = timings.WithIdleIntervals(settings).StickInterval;

        Receive<AdminMessages.GetStickTables>(_ => dataPlane.AskAsync(new ProxyQuery.ListStickTables())
            .PipeTo(Sender, Self, tables => new AdminMessages.StickTables([.. tables.Select(StickEntryMapper.ToRow)])));
        Receive<AdminMessages.GetStickEntries>(query => ListEntriesAsync(query).PipeTo(Sender, Self));
        Receive<TrafficMessages.ListenersReady>(_ => RefillChangedTables());
        Receive<TrafficMessages.WorkerReplaced>(_ => RequestFullCopies());
        Receive<Tick>(_ => Poll());
        Receive<CheckSizes>(_ => Replies.Add(dataPlane.AskAsync(new ProxyQuery.ListStickTables()), ReportFullTables));
    }

    public static Props Props(ReplicationContext context, IDataPlane dataPlane, NodeConfiguration settings, NodeTimings timings) =>
        Akka.Actor.Props.Create(() => new StickTableActor(context, dataPlane, settings, timings));

    protected override void PreStart() => Timers.StartPeriodicTimer(nameof(Tick), Tick.Instance, _interval);

    protected override void OnSettingsChanged(SettingsChanged changed)
    {
        if (new SettingsComparer().AreEqual(TablesOf(changed.Previous), TablesOf(changed.Next)))
            return;

        _haveTablesChanged = true;
        _interval = _timings.WithIdleIntervals(changed.Next).StickInterval;
        Timers.StartPeriodicTimer(nameof(Tick), Tick.Instance, _interval);

        static object TablesOf(NodeConfiguration settings) =>
            settings.Backends.Where(backend => backend.Balancing.Stick is not null)
                .Select(backend => (backend.Name, backend.Balancing.Stick, backend.Servers)).ToArray();
    }

    protected override IEnumerable<StickEntry?> ReadAll() => ReadWithoutWaiting(ReadEntriesAsync());

    protected override void Merge(IReadOnlyList<StickEntry> entries) => Replies.Add(_dataPlane.MergeStickEntriesAsync(entries), rejected =>
    {
        foreach (var entry in rejected)
            _unmatched[entry.Backend] = entry;
    });

    private async IAsyncEnumerable<StickEntry> ReadEntriesAsync()
    {
        for (var cursor = StickCursor.Start; cursor is not null;)
        {
            var page = await _dataPlane.ReadStickEntriesAsync(null, cursor, EntriesPerRead);
            foreach (var entry in page.Entries)
                yield return entry;
            cursor = page.Next;
        }
    }

    // Runs when the worker has the tables of the new settings.
    private void RefillChangedTables()
    {
        if (!_haveTablesChanged)
            return;
        _haveTablesChanged = false;
        _unmatched.Clear();
        RequestFullCopies();
    }

    private void Poll()
    {
        if (_isPolling)
            return;
        _isPolling = true;
        if (_unmatched.Count > 0)
            RetryUnmatched([.. _unmatched.Values]);
        Replies.Add(_dataPlane.TakeStickChangesAsync(MaxChangesPerInterval), ReplicateChanges);
    }

    private void RetryUnmatched(StickEntry[] samples) => Replies.Add(_dataPlane.MergeStickEntriesAsync(samples), rejected =>
    {
        if (rejected.Length >= samples.Length)
            return;
        _unmatched.Clear();
        RequestFullCopies();
    });

    private void ReplicateChanges(ImmutableArray<StickEntry> changes)
    {
        _isPolling = false;
        if (changes.IsEmpty)
            return;

        Publish(changes);
        if (!Timers.IsTimerActive(nameof(CheckSizes)))
            Timers.StartSingleTimer(nameof(CheckSizes), CheckSizes.Instance, SizeCheckDelay);
    }

    private void ReportFullTables(ImmutableArray<StickTableInfo> tables)
    {
        foreach (var table in tables.Where(table => table.Used >= table.Settings.Size))
        {
            ReportLimitReached(
                table.Backend,
                $"The stick table of backend {table.Backend} has reached its size of {table.Settings.Size}, so the oldest entries are "
                + $"evicted before they expire. Raise ha.backends.{table.Backend}.stick-table.size or lower the table's expire setting.");
        }
    }

    private async Task<AdminMessages.StickEntries> ListEntriesAsync(AdminMessages.GetStickEntries query)
    {
        var tables = await _dataPlane.AskAsync(new ProxyQuery.ListStickTables());
        if (tables.FirstOrDefault(table => table.Backend == query.Backend) is not { } table)
        {
            var others = tables.Length == 0
                ? "no backend has one"
                : $"backends that have one: {string.Join(", ", tables.Select(each => each.Backend))}";
            return new AdminMessages.StickEntries([], $"backend {query.Backend} has no stick table; {others}");
        }

        var rows = ImmutableArray.CreateBuilder<AdminMessages.StickRow>();
        var key = table.Settings.HasHashes && query.Key is { } value && KeyHash.TryParse(value) is null
            ? $"{KeyHash.Of(Encoding.UTF8.GetBytes(value))}"
            : query.Key;
        var now = _time.GetUtcNow().ToUnixTimeMilliseconds();
        for (var from = StickCursor.Start; from is not null && rows.Count <= RowLimitedReply.MaxRows;)
        {
            var page = await _dataPlane.ReadStickEntriesAsync(query.Backend, from, RowLimitedReply.MaxRows);
            rows.AddRange(page.Entries
                .Where(entry => (key ?? entry.Key) == entry.Key && (query.Server ?? entry.Server) == entry.Server)
                .Take(RowLimitedReply.MaxRows + 1 - rows.Count)
                .Select(entry => StickEntryMapper.ToRow(entry, table.Settings, now)));
            from = page.Next;
        }

        return new AdminMessages.StickEntries([.. rows.Take(RowLimitedReply.MaxRows)], null)
        {
            IsTruncated = rows.Count > RowLimitedReply.MaxRows
        };
    }

    /// <summary>Triggers a check of whether any stick table has reached its configured size.</summary>
    internal sealed class CheckSizes : INodeMessage
    {
        public static readonly CheckSizes Instance = new();
    }

    private sealed class Tick : INodeMessage
    {
        public static readonly Tick Instance = new();
    }
}
