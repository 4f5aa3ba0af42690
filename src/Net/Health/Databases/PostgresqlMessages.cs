using System.Buffers.Binary;
using System.Text;
using HaActors.Net.Common;

namespace HaActors.Net.Health.Databases;

/// <summary>
/// Reads and writes the startup messages of PostgreSQL protocol 3.0: a type, a four-byte length that includes itself, and the body.
/// </summary>
internal sealed class PostgresqlMessages(ReplyReader reader)
{
    public const byte Authentication = (byte)'R';
    public const byte Error = (byte)'E';

    private const int LengthSize = 4;
    private const int MaxBodyLength = 8 * 1024;

    /// <summary>Reads the next message, which must be an authentication message or an error.</summary>
    /// <exception cref="ProbeFailure">It has another type, or the connection closed.</exception>
    public async Task<(byte Type, byte[] Body)> ReadAsync(CancellationToken cancel)
    {
        var head = await reader.ReadExactlyAsync(1 + LengthSize, cancel).ConfigureAwait(false);
        var length = BinaryPrimitives.ReadInt32BigEndian(head.AsSpan(1)) - LengthSize;
        if (head[0] is not (Authentication or Error) || length is < 4 or > MaxBodyLength)
            throw ProbeFailure.Malformed($"not a PostgreSQL response: {ProbeText.ToPrintable(head)}");
        return (head[0], await reader.ReadExactlyAsync(length, cancel).ConfigureAwait(false));
    }

    /// <summary>Reads the next message after the login, of any type.</summary>
    public async Task<(byte Type, byte[] Body)> ReadAnyAsync(CancellationToken cancel)
    {
        var head = await reader.ReadExactlyAsync(1 + LengthSize, cancel).ConfigureAwait(false);
        return BinaryPrimitives.ReadInt32BigEndian(head.AsSpan(1)) - LengthSize is >= 0 and <= MaxBodyLength and var length
            ? (head[0], await reader.ReadExactlyAsync(length, cancel).ConfigureAwait(false))
            : throw ProbeFailure.Malformed($"invalid PostgreSQL message: {ProbeText.ToPrintable(head)}");
    }

    /// <summary>Builds a message: the type byte, the length and the body.</summary>
    public static byte[] BuildMessage(char type, byte[] body)
    {
        var message = new byte[1 + LengthSize + body.Length];
        message[0] = (byte)type;
        BinaryPrimitives.WriteInt32BigEndian(message.AsSpan(1), LengthSize + body.Length);
        body.CopyTo(message, 1 + LengthSize);
        return message;
    }

    /// <summary>The message text of an error.</summary>
    public static string ReadErrorText(byte[] error) =>
        ProbeText.ToPrintable((Array.Find(SplitErrorFields(error), field => field.StartsWith('M')) ?? "M")[1..]);

    /// <summary>
    /// The first two characters of an error's SQLSTATE (PostgreSQL manual, appendix "Error Codes"); empty if it has none.
    /// </summary>
    public static string ReadErrorClass(byte[] error) =>
        Array.Find(SplitErrorFields(error), field => field.Length == 6 && field[0] == 'C')?[1..3] ?? "";

    // Each field is a type byte (C: SQLSTATE, M: message), a string and a zero byte.
    private static string[] SplitErrorFields(byte[] error) => Encoding.Latin1.GetString(error).Split('\0');
}
