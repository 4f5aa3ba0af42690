using System.Buffers;

namespace HaActors.Net.Connections;

/// <summary>
/// The connections of one node that share a hash value. A bucket is replicated whole, so a closed connection needs no tombstone.
/// </summary>
/// <param name="Process">A random number that changes when the node restarts.</param>
/// <param name="Number">Below <see cref="Count"/>.</param>
/// <param name="Version">Increases with each change within a process.</param>
/// <param name="Data">The connections, as <see cref="ClientConnection.Write"/> writes them.</param>
public sealed record ConnectionBucket(string Node, long Process, int Number, long Version, byte[] Data)
{
    /// <summary>With a million connections, a bucket is still a third of the max size of a replicated entry.</summary>
    public const int Count = 4096;

    public bool IsValid() => Number is >= 0 and < Count;

    internal static byte[] Encode(IEnumerable<ClientConnection> connections)
    {
        var data = new ArrayBufferWriter<byte>();
        foreach (var connection in connections)
            data.Advance(connection.Write(data.GetSpan(ClientConnection.MaxSize)));
        return data.WrittenSpan.ToArray();
    }

    internal List<ClientConnection> Decode()
    {
        var connections = new List<ClientConnection>();
        ReadOnlySpan<byte> rest = Data;
        while (ClientConnection.TryRead(ref rest, out var connection))
            connections.Add(connection);
        return connections;
    }
}
