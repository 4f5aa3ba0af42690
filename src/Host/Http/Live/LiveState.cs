using System.Buffers;
using System.Collections.Immutable;
using System.Text.Json;
using Akka.Actor;
using HaActors.Actors.Messages;
using HaActors.Host.Commands;

namespace HaActors.Host.Http.Live;

/// <summary>Everything that the live page shows, at one moment. Immutable.</summary>
/// <param name="Problem">Why there is nothing to show; empty: there is.</param>
/// <param name="Cursor">Of the newest event.</param>
internal sealed record LiveState(string Problem, ImmutableArray<ILiveTable> Tables, ImmutableArray<EventMessages.EventRow> NewEvents, long Cursor)
{
    /// <summary>That a viewer gets at the start.</summary>
    private const int EventsAtStart = 200;

    private static readonly JsonSerializerOptions CamelCase = new() { PropertyNamingPolicy = JsonNamingPolicy.CamelCase };

    /// <summary>The newest events, oldest first, up to this moment.</summary>
    public ImmutableArray<EventMessages.EventRow> Events { get; private init; } = [];

    /// <summary>Before anything is known.</summary>
    public static readonly LiveState None = new("", [], [], 0);

    /// <param name="console">Null: the node is not in service yet.</param>
    /// <param name="lines">The last hour, by <see cref="LiveTraffic.Key"/>.</param>
    /// <param name="before">What was read last.</param>
    public static async Task<LiveState> ReadAsync(NodeConsole? console, IReadOnlyDictionary<string, HourLine> lines, LiveState before)
    {
        if (console is null)
            return before.With("this node is not in service yet");
        try
        {
            var overview = await console.Ask<AdminMessages.Overview>(AdminMessages.GetOverview.Instance);
            var (vips, nodes, servers, health, traffic) = overview;
            var (events, cursor) = await EventsAsync(console, before.Cursor);
            ImmutableArray<ILiveTable> tables =
            [
                new LiveTable<Finding>("verdict", Verdict.Of(vips, nodes, servers, traffic, overview.Problems), finding => finding.Text),
                new LiveTable<AdminMessages.VipRow>("vips", vips, row => row.Name),
                // Without what changes every second and says little.
                new LiveTable<AdminMessages.NodeRow>("nodes", nodes.Select(row => row with { ReportAge = null }), row => row.Name),
                new LiveTable<AdminMessages.ServerRow>("servers", servers.Select(row => row with { PerNode = "" }), row => $"{row.Backend}/{row.Server}"),
                new LiveTable<AdminMessages.HealthRow>(
                    "health", health.Select(row => row with { DurationMs = 0 }), row => $"{row.Backend}/{row.Server}@{row.Node}"),
                new LiveTable<LiveTraffic>("traffic", LiveTraffic.Of(traffic, lines), row => row.Key),
            ];
            return new LiveState("", tables, events, cursor)
            {
                Events = [.. (cursor < before.Cursor ? [] : before.Events).Concat(events).TakeLast(EventsAtStart)],
            };
        }
        catch (RejoiningException e)
        {
            return before.With(e.Message);
        }
        catch (Exception e)
        {
            return before.With(e is AskTimeoutException ? "this node does not answer" : $"this node failed to answer: {e.Message}");
        }
    }

    /// <summary>The state as one JSON object, or as what has changed.</summary>
    /// <param name="before">What the viewers know; null: nothing.</param>
    /// <returns>Null: nothing has changed.</returns>
    public byte[]? ToJson(LiveState? before, DateTimeOffset now)
    {
        var text = new ArrayBufferWriter<byte>();
        using var json = new Utf8JsonWriter(text);
        json.WriteStartObject();
        json.WriteNumber("now", now.ToUnixTimeMilliseconds());
        var changed = before is null || before.Problem != Problem;
        if (changed)
            json.WriteString("problem", Problem);
        foreach (var table in Tables)
            changed |= table.Write(json, before?.Tables.FirstOrDefault(known => known.Name == table.Name));
        var events = before is null ? Events : NewEvents;
        if (events.Length > 0)
        {
            json.WritePropertyName("events");
            JsonSerializer.Serialize(json, events, CamelCase);
        }

        json.WriteEndObject();
        json.Flush();
        return changed || events.Length > 0 ? text.WrittenSpan.ToArray() : null;
    }

    /// <summary>What was known last stays on the page, with the reason why there is nothing newer.</summary>
    private LiveState With(string problem) => this with { Problem = problem, NewEvents = [] };

    /// <summary>Those since the last reading; all if the node's log began anew.</summary>
    private static async Task<(ImmutableArray<EventMessages.EventRow> Rows, long Cursor)> EventsAsync(NodeConsole console, long after)
    {
        var table = await console.Ask<EventMessages.EventTable>(new EventMessages.GetEvents(EventsAtStart, "", after));
        if (table.Cursor < after)
            table = await console.Ask<EventMessages.EventTable>(new EventMessages.GetEvents(EventsAtStart, "", 0));
        return (table.Rows, table.Cursor);
    }
}
