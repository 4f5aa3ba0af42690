using System.Text.Json;
using HaActors.Net.Redundancy;

namespace HaActors.Host.State;

/// <summary>Stores the VIPs that have been in service, so that they start without listening first.</summary>
internal sealed class ServedVipFormat : StateFormat<ServedAddress[]>
{
    private const int Version = 1;

    public override string Content => "records of served VIPs";

    public override byte[] Encode(ServedAddress[] value) =>
        JsonSerializer.SerializeToUtf8Bytes(new StoredVips(Version, value), StateJson.Default.StoredVips);

    public override ServedAddress[] Decode(byte[] bytes)
    {
        var stored = JsonSerializer.Deserialize(bytes, StateJson.Default.StoredVips);
        RequireVersion(stored?.Version, Version);
        return RequireValid(stored!.Served, entry => entry is not null);
    }

    public override bool NeedsFile(ServedAddress[] value) => value.Length > 0;
}

internal sealed record StoredVips(int Version, ServedAddress[] Served);
