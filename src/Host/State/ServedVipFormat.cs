using System.Text.Json;
using System.Text.Json.Serialization;
using HaActors.Net.Redundancy;

namespace HaActors.Host.State;

/// <summary>Stores the VIPs that have been in service, so that they start without listening first.</summary>
internal sealed class ServedVipFormat : StateFormat<ServedAddress[]>
{
    private const int Version = 1;

    public override string Content => "records of served VIPs";

    public override byte[] Encode(ServedAddress[] value) =>
        JsonSerializer.SerializeToUtf8Bytes(new StoredVips(Version, value), VipJson.Default.StoredVips);

    public override ServedAddress[] Decode(byte[] bytes)
    {
        var stored = JsonSerializer.Deserialize(bytes, VipJson.Default.StoredVips);
        RequireVersion(stored?.Version, Version);
        var invalid = Array.IndexOf(stored!.Served, null);
        return invalid < 0 ? stored.Served : throw new InvalidDataException($"entry {invalid + 1} is invalid");
    }

    public override bool NeedsFile(ServedAddress[] value) => value.Length > 0;
}

internal sealed record StoredVips(int Version, ServedAddress[] Served);

[JsonSourceGenerationOptions(
    RespectRequiredConstructorParameters = true, RespectNullableAnnotations = true, PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(StoredVips))]
internal sealed partial class VipJson : JsonSerializerContext;
