using System.Collections.Immutable;
using System.Net;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;
using HaActors.Proxy.Actions;

namespace HaActors.Proxy.Protocol;

/// <summary>Writes a value as a string.</summary>
internal abstract class TextFormConverter<T> : JsonConverter<T>
    where T : notnull
{
    public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => Parse(reader.GetString()!);

    public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) => writer.WriteStringValue(Format(value));

    protected abstract T Parse(string text);

    protected virtual string? Format(T value) => value.ToString();
}

internal sealed class AddressConverter : TextFormConverter<IPAddress>
{
    protected override IPAddress Parse(string text) => IPAddress.Parse(text);
}

internal sealed class EndpointConverter : TextFormConverter<IPEndPoint>
{
    protected override IPEndPoint Parse(string text) => IPEndPoint.Parse(text);
}

internal sealed class NetworkConverter : TextFormConverter<IPNetwork>
{
    protected override IPNetwork Parse(string text) => IPNetwork.Parse(text);
}

/// <summary>Keeps only what <see cref="AcmeSettings.Id"/> depends on. The other settings can hold credentials.</summary>
internal sealed class AcmeIdentityConverter : TextFormConverter<AcmeSettings>
{
    protected override AcmeSettings Parse(string text)
    {
        var parts = text.Split('\n');
        return new AcmeSettings([.. parts[4..]], parts[0]) { UsesRsa = parts[1] != "", HasLargeKey = parts[2] != "", Profile = parts[3] };
    }

    protected override string Format(AcmeSettings value) => string.Join(
        '\n', [value.Directory.Text, value.UsesRsa ? "rsa" : "", value.HasLargeKey ? "large" : "", value.Profile, .. value.Names]);
}

/// <summary>Truncates texts, so that they fit into the log and into the messages to other nodes.</summary>
internal sealed class BoundedTextConverter : TextFormConverter<string>
{
    /// <summary>Enough for a stack trace.</summary>
    public const int MaxLength = 8192;

    protected override string Parse(string text) => text.Length > MaxLength ? text[..MaxLength] : text;
}

/// <summary>Writes the content of a file as Base64.</summary>
internal sealed class BytesConverter : JsonConverter<ImmutableArray<byte>>
{
    public override ImmutableArray<byte> Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        ImmutableCollectionsMarshal.AsImmutableArray(reader.GetBytesFromBase64());

    public override void Write(Utf8JsonWriter writer, ImmutableArray<byte> value, JsonSerializerOptions options) =>
        writer.WriteBase64StringValue(value.AsSpan());
}

/// <summary>Writes an action as a <see cref="RuleAction"/>, which lists the types.</summary>
internal sealed class ActionConverter : JsonConverter<HttpAction>
{
    public override HttpAction? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        JsonSerializer.Deserialize<RuleAction>(ref reader, options);

    public override void Write(Utf8JsonWriter writer, HttpAction value, JsonSerializerOptions options) =>
        JsonSerializer.Serialize(writer, (RuleAction)value, options);
}
