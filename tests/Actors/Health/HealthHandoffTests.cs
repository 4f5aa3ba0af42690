using System.Text.Json;
using System.Text.Json.Nodes;
using HaActors.Actors.Health;
using HaActors.Actors.Messages;
using HaActors.Net.Health;
using HaActors.Net.Model;

namespace HaActors.Actors.Tests.Health;

public sealed class HealthHandoffTests
{
    // As release 0.4 writes it. The next release must still read every property.
    private const string Stored = """
        {
          "results": [{ "backend": "db", "server": "a", "host": "10.0.0.21", "port": 5432, "value": {
            "backend": "db", "server": "a", "state": "GoingDown", "since": "2027-01-01T00:00:00+00:00", "failed": 4, "isSample": false,
            "last": { "code": "L7OK", "detail": "primary", "duration": "00:00:01",
              "primary": { "seniority": 2, "startedAt": "2026-01-01T00:00:00+00:00" } } } }],
          "agents": [{ "backend": "db", "server": "a", "host": "10.0.0.21", "port": 5432,
            "value": { "isDown": true, "weight": 50, "maxConnections": 7, "admin": "Drain", "reason": "busy" } }],
          "lastStates": [{ "backend": "db", "server": "a", "host": "10.0.0.21", "port": 5432, "value": { "isUp": true, "serves": true,
            "history": { "changed": 5, "serves": true, "downs": 2, "pastDownTime": "00:01:00" }, "slowStartSince": 9 } }],
          "times": [{ "backend": "db", "server": "a", "host": "10.0.0.21", "port": 5432, "value": { "isUsable": true,
            "acceptsNewSessions": true, "since": "2027-01-01T00:00:00+00:00", "isOverridden": false, "checkSince": null } }],
          "backends": { "db": { "changed": 5, "serves": true, "downs": 1, "pastDownTime": "00:00:10" } },
          "primaries": { "db": { "peerVotes": [], "preferred": null, "server": "a", "rivals": ["b"],
            "own": { "server": "a", "sinceUnixMs": 3, "isSuccessor": true },
            "claims": { "a": { "seniority": 2, "startedAt": "2026-01-01T00:00:00+00:00" } },
            "promotable": ["b"], "awaitsFirstChecks": false } }
        }
        """;

    private static readonly ServerSettings Server = new("a", "10.0.0.21", 5432, 100, false);

    [Fact]
    public void Stored_format_is_read_and_written_without_loss()
    {
        var store = new HealthStateStore();

        store.Import(Stored);

        Assert.Equal(new HealthCounter(HealthState.Up, 0), store.CounterOf("db", Server));
        Assert.Equal(new AgentState(true, 50, 7, AdminState.Drain, "busy"), store.Agents.Get("db", "a"));
        AssertContains(JsonNode.Parse(Stored), JsonNode.Parse(store.Export()));
    }

    [Fact]
    public void Inherited_result_is_unconfirmed_until_a_probe_has_settled_it()
    {
        var (before, after) = (new HealthStateStore(), new HealthStateStore());
        var result = new HealthMessages.ServerChecked("db", "a", HealthState.Down, default, DateTimeOffset.UnixEpoch);
        before.Set(Server, result);

        after.Import(before.Export());

        Assert.Equal(result, after.Get("db", Server));
        Assert.True(after.HasUnconfirmedResults);
        after.Set(Server, result with { State = HealthState.GoingDown });
        Assert.True(after.HasUnconfirmedResults);
        after.Set(Server, result);
        Assert.False(after.HasUnconfirmedResults);
    }

    [Fact]
    public void Incomplete_state_is_rejected_as_a_whole()
    {
        var store = new HealthStateStore();

        Assert.Throws<JsonException>(() => store.Import(Stored.Replace("\"primaries\"", "\"other\"")));
        Assert.True(store.IsEmpty);
    }

    private static void AssertContains(JsonNode? expected, JsonNode? actual)
    {
        if (expected is JsonObject block)
            Assert.All(block, field => AssertContains(field.Value, actual![field.Key]));
        else if (expected is JsonArray list)
            Assert.All(list, (item, i) => AssertContains(item, actual![i]));
        else
            Assert.Equal($"{expected}", $"{actual}");
    }
}
