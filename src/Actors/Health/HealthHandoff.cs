using System.Text.Json;
using System.Text.Json.Serialization;
using HaActors.Actors.Health.Databases;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Health;

namespace HaActors.Actors.Health;

/// <summary>
/// The content of a <see cref="HealthStateStore"/> as an upgrade passes it on. The property names, including those of the nested records,
/// are a format between releases. Timestamps stay valid, because the process and its monotonic clock continue.
/// </summary>
internal sealed record HealthHandoff(
    StoredServer<HealthMessages.ServerChecked>[] Results,
    StoredServer<AgentState>[] Agents,
    StoredServer<LastServerState>[] LastStates,
    StoredServer<ServerStateTime>[] Times,
    Dictionary<string, ServerHistory> Backends,
    Dictionary<string, PrimaryChoice> Primaries)
{
    private static readonly JsonSerializerOptions Options = new(JsonSerializerDefaults.Web)
    {
        IgnoreReadOnlyProperties = true,
        RespectRequiredConstructorParameters = true,
        Converters = { new JsonStringEnumConverter() },
    };

    /// <exception cref="JsonException">The text is damaged, or of another format.</exception>
    public static HealthHandoff Parse(string json) =>
        JsonSerializer.Deserialize<HealthHandoff>(json, Options) ?? throw new JsonException("the health states are null");

    public string ToJson() => JsonSerializer.Serialize(this, Options);
}
