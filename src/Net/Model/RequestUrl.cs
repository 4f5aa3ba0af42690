using System.Text.Json;
using System.Text.Json.Serialization;

namespace HaActors.Net.Model;

/// <summary>
/// A URL that the node requests, or its path and query. Either may hold a token. A path therefore prints without its query, and an absolute
/// URL only with its scheme, host and port, because a webhook's path is a secret too.
/// </summary>
/// <param name="Text">As it was written. Only for the request itself.</param>
[JsonConverter(typeof(RequestUrlConverter))]
public readonly record struct RequestUrl(string Text)
{
    public bool IsEmpty => Text.Length == 0;

    /// <summary>The text before the query.</summary>
    public string Path => Text.Split('?', 2)[0];

    /// <summary>With its question mark, or empty.</summary>
    public string Query => Text[Path.Length..];

    public static implicit operator RequestUrl(string text) => new(text);

    /// <exception cref="UriFormatException">The URL is not absolute.</exception>
    public Uri ToUri() => new(Text);

    public override string ToString() =>
        !Text.StartsWith('/') && Uri.TryCreate(Text, UriKind.Absolute, out var url) ? $"{url.Scheme}://{url.Authority}" : Path;
}

/// <summary>Sends a <see cref="RequestUrl"/> to the worker as a string.</summary>
public sealed class RequestUrlConverter : JsonConverter<RequestUrl>
{
    public override RequestUrl Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        reader.GetString() ?? throw new JsonException("a URL must not be null");

    public override void Write(Utf8JsonWriter writer, RequestUrl value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value.Text);
}
