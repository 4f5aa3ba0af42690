using System.Globalization;
using System.Text.Json;
using HaActors.Net.Health.Databases;

namespace HaActors.Net.Health.Managers;

/// <summary>The body with which Patroni responds to a health check.</summary>
/// <param name="State">The state of PostgreSQL, such as "running"; null if it is missing.</param>
/// <param name="Replication">Null if the body names neither a primary nor a replica.</param>
internal sealed record PatroniStatus(string? State, ReplicationState? Replication)
{
    /// <summary>The state is "unknown" if PostgreSQL runs but Patroni's own query has failed, for example for lack of a slot.</summary>
    public bool MayBeRunning => State is null or "running" or "unknown";

    public static PatroniStatus Parse(string body, DateTimeOffset now)
    {
        try
        {
            using var document = JsonDocument.Parse(body);
            return new PatroniStatus(Read(document.RootElement, "state"), ReadReplication(document.RootElement, now));
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            return new PatroniStatus(null, null);
        }
    }

    private static ReplicationState? ReadReplication(JsonElement status, DateTimeOffset now) => Read(status, "role") switch
    {
        "primary" or "master" => new(ReportedRole.Primary)
        {
            Position = PostgresqlReplication.KeepIfReplayable(ReadPosition(status, "location")),
        },
        "replica" or "standby_leader" => new(ReportedRole.Replica)
        {
            Position = ReadPosition(status, "replayed_location"),
            LagSeconds = EstimateLag(status, now),
            HidesLag = Read(status, "xlog") is null,
        },
        _ => null,
    };

    private static long? EstimateLag(JsonElement status, DateTimeOffset now)
    {
        if (ReadPosition(status, "received_location")?.Offset <= ReadPosition(status, "replayed_location")?.Offset)
            return 0;
        return DateTimeOffset.TryParse(Read(status, "xlog", "replayed_timestamp"), CultureInfo.InvariantCulture, out var replayed)
            ? Math.Max(0, (long)(now - replayed).TotalSeconds)
            : null;
    }

    private static LogPosition? ReadPosition(JsonElement status, string name) =>
        PostgresqlReplication.ParsePosition(Read(status, "xlog", name));

    private static string? Read(JsonElement value, params string[] path)
    {
        foreach (var name in path)
        {
            if (value.ValueKind != JsonValueKind.Object || !value.TryGetProperty(name, out var inner))
                return null;
            value = inner;
        }

        return value.ToString();
    }
}
