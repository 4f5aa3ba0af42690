using System.Collections.Immutable;
using HaActors.Import.Haproxy.Syntax;
using HaActors.Net.Model;

namespace HaActors.Import.Haproxy.Acls;

/// <summary>
/// Imports counters per client address: request rate, connection rate and open connections (<c>stick-table … store</c>, <c>track-sc0
/// src</c> and the samples that read them; HAProxy manual, section 7.3.3). For other keys it imports the request rate. Other counters have
/// no counterpart.
/// </summary>
internal sealed class RateImport(ImmutableArray<HaproxySection> sections)
{
    // The period that is written for a table that counts only open connections. Such a table never uses its period.
    private const string PlaceholderPeriod = "1m";

    private readonly Dictionary<string, Statement> _tables = sections
        .Select(section => (section.Name, Line: section.FindLast("stick-table")))
        .Where(table => table.Line is not null)
        .DistinctBy(table => table.Name)
        .ToDictionary(table => table.Name, table => table.Line!);

    private readonly Track[] _tracks =
    [
        .. from section in sections
           from line in section.Lines
           let at = line.Words.ToList().FindIndex(word => word.StartsWith("track-sc", StringComparison.Ordinal))
           where at > 0
           select new Track(section.Name, CounterOf(line[at]), TableOf(line.Words, at, section.Name),
               line[at + 1] == "src" && !IsFallback(line, section),
               line, section.IsHttp && line[1] is not ("connection" or "session")),
    ];

    /// <summary>The lines with another key than the address that are imported exactly. Tests of the others fail closed.</summary>
    public HashSet<Statement> KeyedLines { get; } = new(ReferenceEqualityComparer.Instance);

    public bool CountsErrors =>
        _tables.Values.Any(table => table.Words.Any(word => word.Contains("http_err_rate(", StringComparison.Ordinal)));

    public GeneralPurposeCounters GeneralCounters { get; } = new(sections);

    /// <summary>Returns the <c>stick-table</c> line of a tracking action; null if there is none.</summary>
    public Statement? FindTableLine(ImmutableArray<string> action, string section) =>
        _tables.GetValueOrDefault(TableOf(action, 0, section));

    /// <summary>True if the line tracks another key than the address, or the address in place of such a key.</summary>
    public bool IsKeyed(Statement line) => _tracks.Any(track => ReferenceEquals(track.Line, line) && !track.IsSource);

    /// <summary>Returns the criterion for the rate of the key that a tracking action counts.</summary>
    public string TrackedRateOf(ImmutableArray<string> action, string section) =>
        $"tracked-rate({KeyTableName(TableOf(action, 0, section), CounterOf(action[0]))})";

    /// <summary>Converts a tracking action to a request rule; null if it tracks no supported request counter.</summary>
    public string? ToRequestRule(ImmutableArray<string> action, string section) =>
        FindTrackedTable(action, section) is { } table && PeriodOf(table, "http_req_rate") is { } period
            ? $"track-src {ImportNames.Sanitize(table)} {period}"
            : null;

    /// <summary>Like <see cref="ToRequestRule"/>, for another key than the address.</summary>
    /// <param name="key">The translated key.</param>
    public string? ToKeyedRule(ImmutableArray<string> action, string section, string key)
    {
        var table = TableOf(action, 0, section);
        return PeriodOf(table, "http_req_rate") is { } period ? $"track {KeyTableName(table, CounterOf(action[0]))} {period} {key}" : null;
    }

    /// <summary>Converts a tracking action to a connection rule; null if it tracks no supported connection counter.</summary>
    public string? ToConnectionRule(ImmutableArray<string> action, string section) =>
        FindTrackedTable(action, section) is { } table
        && (PeriodOf(table, "conn_rate") ?? (StoresCounter(table, "conn_cur") ? PlaceholderPeriod : null)) is { } period
            ? $"track-src {ConnectionTableName(table)} {period}"
            : null;

    /// <summary>Converts a sample to an ACL criterion; null if the counter is unsupported or is not keyed by client address.</summary>
    /// <param name="isHttp">True if request counters are available.</param>
    public string? ToAclCriterion(SampleCall fetch, string section, bool isHttp)
    {
        if (isHttp && Find(fetch, section, isSource: false) is (var keys, "http_req_rate", var lines) && lines.All(KeyedLines.Contains))
            return $"tracked-rate({KeyTableName(keys, CounterOf(lines[0]))})";
        if (Find(fetch, section) is not var (table, counterType, _)
            || (counterType is not ("conn_rate" or "conn_cur") && !(counterType == "http_req_rate" && isHttp)))
        {
            return null;
        }

        if (counterType == "conn_cur")
            return StoresCounter(table, counterType) ? $"src-conns({ConnectionTableName(table)})" : null;
        return PeriodOf(table, counterType) is { } period
            ? $"src-rate({(counterType == "conn_rate" ? ConnectionTableName(table) : ImportNames.Sanitize(table))},{period})"
            : null;
    }

    /// <summary>
    /// Returns the table of a tracking line if a condition reads it through other lines, and so misses this line's requests.
    /// </summary>
    public string? FindTableThatMisses(Statement line)
    {
        var (_, counter, table, _, _, _) = Array.Find(_tracks, track => ReferenceEquals(track.Line, line));
        var readers = from section in sections
                      from word in section.Lines.SelectMany(other => other.Words)
                      where word.Contains("_http_req_rate", StringComparison.Ordinal)
                      let found = Sample.Parse(word) is { } sample ? Find(sample.Fetch, section.Name, isSource: false) : null
                      where found?.Table == table
                      select found?.Tracks;
        return readers.Any(lines => lines?.Any(other => ReferenceEquals(other, line)) == false
            && (!KeyedLines.Contains(line) || CounterOf(lines[0]) != counter))
            ? table
            : null;
    }

    /// <summary>
    /// Returns the counter that a sample reads, its period (empty for <c>conn_cur</c>) and the lines that track it. Returns null if
    /// HaActors rate limits do not support the counter.
    /// </summary>
    public (string What, string Period, Statement[] Lines)? GetLimitCounter(SampleCall fetch, string section) => Find(fetch, section) switch
    {
        (var table, "conn_cur", var tracks) when StoresCounter(table, "conn_cur") => ("conn_cur", "", tracks),
        (var table, ("conn_rate" or "http_req_rate" or "http_err_rate" or "bytes_out_rate") and var counterType, var tracks)
            when PeriodOf(table, counterType) is { } period => (counterType, period, tracks),
        _ => null,
    };

    /// <summary>Names the line that keeps a sample from being imported; null if the sample itself is the cause.</summary>
    public string? ExplainUnsupported(SampleCall fetch, string section)
    {
        var (counterType, tracks) = FindTracks(fetch, section);
        if (tracks is not [var first, ..] || !counterType.EndsWith("_rate", StringComparison.Ordinal))
            return null;
        if (Array.Find(tracks, track => (track.Table, track.IsSource) != (first.Table, first.IsSource)).Line is { } other)
            return $"\"{first.Line}\" and \"{other}\" differ in their table or kind of key. Give each its own counter, such as track-sc1";
        if (FindStoredPeriod(first.Table, counterType) is { } period && PeriodOf(first.Table, counterType) is null)
            return $"the table {first.Table} counts over {ImportDurations.Format(period)}, and a node's periods are 1s-24h";
        var dropped = Array.Find(tracks, track => !track.IsSource && !KeyedLines.Contains(track.Line)).Line;
        return dropped is null ? null : $"it reads \"{dropped}\", whose key, table type or condition is not supported";
    }

    public string? FindTable(SampleCall fetch, string section) => Find(fetch, section)?.Table;

    /// <summary>True if the sample's table is tracked for each request, so that its connection counters count requests.</summary>
    public bool IsTrackedPerRequest(SampleCall fetch, string section) =>
        Find(fetch, section) is var (table, _, _) && _tracks.Where(track => track.Table == table).All(track => track.IsPerRequest);

    /// <summary>
    /// Finds the table and the counter that a sample reads; null unless exactly one table matches.
    /// </summary>
    /// <param name="isSource">True for a table that is keyed by client address, false for any other.</param>
    private (string Table, string What, Statement[] Tracks)? Find(SampleCall fetch, string section, bool isSource = true)
    {
        var (counterType, tracks) = FindTracks(fetch, section);
        if (!isSource && fetch.Name.StartsWith("src_", StringComparison.Ordinal))
            return null;
        return tracks.Select(track => (track.Table, track.IsSource)).Distinct().ToArray() is [var (table, kind)] && kind == isSource
            ? (table, counterType, [.. tracks.Select(track => track.Line)])
            : null;
    }

    /// <summary>Returns the counter that a sample reads, and the lines that may have counted the request.</summary>
    private (string What, Track[] Tracks) FindTracks(SampleCall fetch, string section)
    {
        // The sample has one of these forms: sc_http_req_rate(0[,TABLE]), sc0_http_req_rate[(TABLE)] or src_http_req_rate[(TABLE)].
        var (prefix, counterType) = fetch.Name.Split('_', 2) is [var before, var after] ? (before, after) : ("", "");
        var (counter, named) = prefix switch
        {
            "sc" => (fetch[0], fetch[1]),
            "sc0" or "sc1" or "sc2" => (prefix[2..], fetch[0]),
            "src" => ("", fetch[0].Length > 0 ? fetch[0] : section),
            _ => (null, ""),
        };
        if (counter is null)
            return (counterType, []);
        var tracks = Array.FindAll(
            _tracks, track => (counter.Length == 0 || track.Counter == counter) && (named.Length == 0 || track.Table == named));
        // Prefer the section's own tracking rules. A backend without any reads the counters that its frontend tracks.
        var own = Array.FindAll(tracks, track => track.Section == section);
        return (counterType, own.Length > 0 ? own : tracks);
    }

    /// <summary>True if another request rule tracks the same counter and table by another key than the address.</summary>
    private static bool IsFallback(Statement line, HaproxySection section) => line.Keyword == "http-request"
        && section.LinesOf("http-request").Any(other =>
            other[1] == line[1] && other[2] != "src" && TableOf(other.Words, 1, section.Name) == TableOf(line.Words, 1, section.Name));

    private string? FindTrackedTable(ImmutableArray<string> action, string section) =>
        action is [var name, "src", ..] && name.StartsWith("track-sc", StringComparison.Ordinal) ? TableOf(action, 0, section) : null;

    // Returns the name of the table for connection counters. HaActors needs separate tables for the request and connection counters that
    // HAProxy keeps in one stick table.
    private static string ConnectionTableName(string table) => ImportNames.Sanitize(table) + RuleCounter.ConnectionSuffix;

    // tracked-rate reads all keys of a request in a table, whereas a sample reads only that of its counter.
    private string KeyTableName(string table, string counter) => _tracks.Any(track => track.Table == table && track.Counter != counter)
        ? ImportNames.Sanitize(table) + RuleCounter.KeySuffix + counter
        : ImportNames.Sanitize(table);

    private IEnumerable<string> StoredCounters(string table)
    {
        if (!_tables.TryGetValue(table, out var line))
            return [];

        // These options need no translation: HaActors counter tables have a fixed size, and their entries expire after the counting period.
        foreach (var option in new[] { "type", "size", "expire", "store" })
            line.Consume(1).ConsumeOption(option);
        return line.Words.SelectMany(word => word.Split(','));
    }

    private bool StoresCounter(string table, string counterType) => StoredCounters(table).Contains(counterType);

    private TimeSpan? FindStoredPeriod(string table, string rate) =>
        StoredCounters(table).FirstOrDefault(word => word.StartsWith(rate + "(", StringComparison.Ordinal)) is { } stored
            ? ImportDurations.TryParse(stored[(rate.Length + 1)..].TrimEnd(')'), 1)
            : null;

    private string? PeriodOf(string table, string rate) =>
        FindStoredPeriod(table, rate) is { TotalSeconds: >= 1 } period && period <= LimitSettings.MaxPeriod
            ? ImportDurations.Format(period)
            : null;

    private string CounterOf(Statement line) => _tracks.First(track => ReferenceEquals(track.Line, line)).Counter;

    private static string CounterOf(string word) => word.Replace("track-sc", "").Trim('(', ')');

    private static string TableOf(ImmutableArray<string> words, int at, string own) =>
        words.IndexOf("table", at) is > 0 and var table && table + 1 < words.Length ? words[table + 1] : own;

    /// <summary>A line with a <c>track-sc</c> action.</summary>
    private readonly record struct Track(string Section, string Counter, string Table, bool IsSource, Statement Line, bool IsPerRequest);
}
