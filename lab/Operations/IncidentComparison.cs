using System.Globalization;
using System.Text.Json;
using HaActors.Lab.Network;

namespace HaActors.Lab.Operations;

internal sealed record Period(DateTimeOffset Start, DateTimeOffset End)
{
    public override string ToString() => $"{Start:HH:mm:ss}-{End:HH:mm:ss}";
}

/// <summary>Compares the incidents that a node lists with the outages that the clients have seen.</summary>
internal sealed class IncidentComparison(List<EntryClient> clients)
{
    // Checks and reports need a few seconds to follow a change.
    private static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(8);

    private readonly DateTimeOffset _started = DateTimeOffset.UtcNow;

    public List<string> FindDifferences(LabNode node)
    {
        var json = OperationsPair.Command(node, "incidents", "show", "-o", "json");
        var rows = JsonSerializer.Deserialize<List<Row>>(json, JsonSerializerOptions.Web)!;
        return [.. clients.SelectMany(client => FindMissing(client, rows).Concat(FindInvented(client, rows)))];
    }

    private static bool Covers(IEnumerable<Period> periods, Period other) =>
        IsNear(periods, other.Start) && IsNear(periods, other.Start + ((other.End - other.Start) / 2)) && IsNear(periods, other.End);

    private static bool IsNear(IEnumerable<Period> periods, DateTimeOffset time) =>
        periods.Any(period => time >= period.Start - Tolerance && time <= period.End + Tolerance);

    private static IEnumerable<string> FindMissing(EntryClient client, List<Row> rows) =>
        from outage in client.Outages
        where outage.End - outage.Start > Tolerance
        where !Covers(rows.Where(row => row.Kind == "offline" || row.IsOutageOf(client)).Select(row => row.Period), outage)
        select $"{client.Name} failed {outage} without an incident";

    private IEnumerable<string> FindInvented(EntryClient client, List<Row> rows) =>
        from row in rows
        where row.IsOutageOf(client) && row.Period.Start > _started && !Covers(client.Outages, row.Period)
        select $"{client.Name} did not fail {row.Period}: {row.Cause}";

    private sealed record Row(string Start, string End, string Kind, string Cause, string Affected)
    {
        public Period Period => new(Parse(Start), End.Length == 0 ? DateTimeOffset.UtcNow : Parse(End));

        public bool IsOutageOf(EntryClient client) => Kind == "outage" && Affected.Split(' ').Contains(client.Name);

        private static DateTimeOffset Parse(string time) => DateTimeOffset.Parse(time, CultureInfo.InvariantCulture);
    }
}
