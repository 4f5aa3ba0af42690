using System.Buffers.Binary;
using System.Text;
using HaActors.Net.Common;

namespace HaActors.Net.Health.Databases;

/// <summary>
/// Reads and writes MySQL packets (manual, "MySQL Packets"): a three-byte little-endian length, a sequence number shared by both
/// directions, and the payload.
/// </summary>
internal sealed class MysqlPackets(ProbeConnection connection, ReplyReader reader)
{
    private const int HeadSize = 4;
    private const byte Quit = 1;
    private const byte Query = 3;

    private byte _sequence;

    /// <summary>COM_QUIT. The sequence number restarts at 0 with each command.</summary>
    public static byte[] QuitMessage => [1, 0, 0, 0, Quit];

    /// <exception cref="ProbeFailure">The packet is invalid or out of sequence, or the connection closed.</exception>
    public async Task<byte[]> ReadAsync(CancellationToken cancel)
    {
        var head = await reader.ReadExactlyAsync(HeadSize, cancel).ConfigureAwait(false);
        var length = head[0] | (head[1] << 8) | (head[2] << 16);
        if (length is < 1 or > LimitedStream.MaxBytes || head[3] != _sequence)
            throw ProbeFailure.Malformed($"not a MySQL packet: {ProbeText.ToPrintable(head)}");
        _sequence++;
        return await reader.ReadExactlyAsync(length, cancel).ConfigureAwait(false);
    }

    public ValueTask SendAsync(ReadOnlySpan<byte> content, CancellationToken cancel)
    {
        var packet = new byte[HeadSize + content.Length];
        BinaryPrimitives.WriteInt32LittleEndian(packet, content.Length);
        packet[3] = _sequence++;
        content.CopyTo(packet.AsSpan(HeadSize));
        return connection.SendAsync(packet, cancel);
    }

    public ValueTask SendQueryAsync(string sql, CancellationToken cancel)
    {
        _sequence = 0;
        return SendAsync([Query, .. Encoding.ASCII.GetBytes(sql)], cancel);
    }
}
