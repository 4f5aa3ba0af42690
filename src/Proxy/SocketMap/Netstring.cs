using System.Buffers.Text;

namespace HaActors.Proxy.SocketMap;

/// <summary>The framing of Postfix's socketmap protocol: <c>LENGTH:TEXT,</c> (socketmap_table(5)).</summary>
internal static class Netstring
{
    /// <summary>The longest text that is read. Postfix limits an SMTP command to 2048 bytes.</summary>
    public const int MaxLength = 4000;

    /// <summary>The longest framing.</summary>
    public const int Overhead = MaxDigits + 2;

    private const int MaxDigits = 4;

    /// <returns>The bytes that the first netstring takes; 0 if it is incomplete, and -1 if it is invalid or too long.</returns>
    public static int Read(ReadOnlySpan<byte> input, out ReadOnlySpan<byte> text)
    {
        text = default;
        var digits = input.IndexOfAnyExceptInRange((byte)'0', (byte)'9');
        if (digits < 0)
            return input.Length > MaxDigits ? -1 : 0;
        if (digits > MaxDigits || input[digits] != ':')
            return -1;
        if (!Utf8Parser.TryParse(input[..digits], out int length, out _) || length > MaxLength)
            return -1;

        var comma = digits + 1 + length;
        if (input.Length <= comma)
            return 0;
        text = input[(digits + 1)..comma];
        return input[comma] == ',' ? comma + 1 : -1;
    }

    /// <returns>The bytes written.</returns>
    public static int Write(ReadOnlySpan<byte> text, Span<byte> output)
    {
        Utf8Formatter.TryFormat(text.Length, output, out var digits);
        output[digits] = (byte)':';
        text.CopyTo(output[(digits + 1)..]);
        output[digits + 1 + text.Length] = (byte)',';
        return digits + text.Length + 2;
    }
}
