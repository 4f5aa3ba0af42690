using System.Text.Json;
using System.Text.Json.Serialization;

namespace HaActors.Actors.Model;

/// <summary>Spells the enums of table rows as tables, JSON and metrics have them: in lower case, and empty for <c>None</c>.</summary>
public static class Words
{
    public static string Of(Enum value) => value.ToString() is not "None" and var name ? name.ToLowerInvariant() : "";
}

/// <summary>Converts an enum to and from its spelling by <see cref="Words"/>.</summary>
public sealed class WordConverter<T> : JsonConverter<T>
    where T : struct, Enum
{
    public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        reader.GetString() is { Length: > 0 } word ? Enum.Parse<T>(word, ignoreCase: true) : default;

    public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) => writer.WriteStringValue(Words.Of(value));
}
