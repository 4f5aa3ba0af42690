using System.Text.Json;
using HaActors.Actors.Intent;

namespace HaActors.Actors.Serialization;

/// <summary>
/// An <see cref="IntentShard"/> on the wire. Equal shards have equal bytes, because the replicator compares their hashes.
/// </summary>
internal static class IntentShardCodec
{
    public static byte[] Write(IntentShard shard) =>
        BrotliCodec.Compress(JsonSerializer.SerializeToUtf8Bytes([.. shard.Entries.Values], WireJson.Default.IntentEntryArray));

    /// <summary>Null if the bytes are damaged or an entry is invalid.</summary>
    public static IntentShard? Read(byte[] bytes)
    {
        try
        {
            return BrotliCodec.Decompress(bytes, ClusterMessageSerializer.MaxBodyBytes) is { } plain
                && JsonSerializer.Deserialize(plain, WireJson.Default.IntentEntryArray) is { } entries
                && entries.All(entry => entry is { IsValid: true })
                    ? IntentShard.Of(entries)
                    : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
