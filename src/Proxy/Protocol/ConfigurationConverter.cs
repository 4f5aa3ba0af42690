using System.Collections.Immutable;
using System.Net;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Serialization;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;
using HaActors.Net.Traffic;

namespace HaActors.Proxy.Protocol;

/// <summary>
/// Sends each list, password file and certificate of a configuration once. Its first use is written as <c>[HASH, VALUE]</c>, and the
/// others as <c>[HASH]</c>. The reader gives equal values the same instance, also across reloads, so they are compiled once. Thread-safe.
/// </summary>
internal sealed class ConfigurationConverter : JsonConverter<ProxyConfiguration>
{
    // Shorter values, in bytes of JSON, are written as ["", VALUE] and not shared.
    private const int MinSharedLength = 256;

    private static readonly Lock Turn = new();

    // Of the configuration that is being written or read.
    private static readonly Dictionary<object, string> HashByInstance = new(ReferenceEqualityComparer.Instance);
    private static readonly Dictionary<string, object> ValueByHash = [];

    // The values of earlier configurations, as long as they are in use.
    private static readonly Dictionary<string, WeakReference> Earlier = [];

    private static JsonSerializerOptions Sharing => field ??= AddConverters(
        new SharedList<IPNetwork>(), new SharedList<string>(), new SharedList<byte>(),
        new Shared<UserList>(users => users, users => (UserList)users), new Shared<PemPair>(pem => pem, pem => (PemPair)pem));

    public override ProxyConfiguration Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        using var turn = Turn.EnterScope();
        try
        {
            return JsonSerializer.Deserialize<ProxyConfiguration>(ref reader, Sharing)!;
        }
        finally
        {
            ValueByHash.Clear();
            foreach (var unused in Earlier.Where(each => !each.Value.IsAlive))
                Earlier.Remove(unused.Key);
        }
    }

    public override void Write(Utf8JsonWriter writer, ProxyConfiguration value, JsonSerializerOptions options)
    {
        using var turn = Turn.EnterScope();
        try
        {
            JsonSerializer.Serialize(writer, value, Sharing);
        }
        finally
        {
            HashByInstance.Clear();
            ValueByHash.Clear();
        }
    }

    private static JsonSerializerOptions AddConverters(params JsonConverter[] converters)
    {
        var options = new JsonSerializerOptions(WorkerJson.Trusted);
        foreach (var converter in converters)
            options.Converters.Insert(0, converter);
        return options;
    }

    /// <param name="toInstance">Returns the object that holds the content of a value.</param>
    private class Shared<T>(Func<T, object> toInstance, Func<object, T> fromInstance) : JsonConverter<T>
    {
        public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            reader.Read();
            var hash = reader.GetString()!;
            reader.Read();
            if (reader.TokenType == JsonTokenType.EndArray)
                return fromInstance(ValueByHash[hash]);

            var instance = Earlier.GetValueOrDefault(hash)?.Target;
            if (instance is null)
                instance = toInstance(JsonSerializer.Deserialize<T>(ref reader, WorkerJson.Trusted)!);
            else
                reader.Skip();
            reader.Read();
            if (hash.Length > 0)
                Earlier[hash] = new WeakReference(ValueByHash[hash] = instance);
            return fromInstance(instance);
        }

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options)
        {
            var instance = toInstance(value);
            var hash = HashByInstance.GetValueOrDefault(instance);
            var json = hash is null ? JsonSerializer.SerializeToUtf8Bytes(value, WorkerJson.Trusted) : [];
            // The type is part of the hash, because a list of texts can have the same JSON as a list of networks.
            if (json.Length >= MinSharedLength)
                hash = HashByInstance[instance] = $"{instance.GetType().Name} {Convert.ToHexString(SHA256.HashData(json))}";

            writer.WriteStartArray();
            writer.WriteStringValue(hash ?? "");
            if (hash is null || ValueByHash.TryAdd(hash, instance))
                writer.WriteRawValue(json, skipInputValidation: true);
            writer.WriteEndArray();
        }
    }

    private sealed class SharedList<T>() : Shared<ImmutableArray<T>>(
        list => ImmutableCollectionsMarshal.AsArray(list)!, array => ImmutableCollectionsMarshal.AsImmutableArray((T[])array));
}
