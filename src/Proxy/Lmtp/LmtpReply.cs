using System.Text;

namespace HaActors.Proxy.Lmtp;

/// <summary>The extensions that the node offers to clients, and that a server may lack.</summary>
[Flags]
internal enum LmtpExtensions : byte
{
    None = 0,
    EightBitMime = 1,
    SmtpUtf8 = 2,
}

/// <summary>The extent of one reply of a server (RFC 5321 section 4.2).</summary>
/// <param name="Code">200-599 for a complete reply.</param>
/// <param name="Length">Of all its lines; 0 while it is incomplete, and negative if it is malformed or too long.</param>
internal readonly record struct LmtpReply(int Code, int Length)
{
    private static readonly LmtpReply Invalid = new(0, -1);

    public bool IsPositive => Code / 100 == 2;

    /// <summary>Reads the first reply of the input.</summary>
    public static LmtpReply Read(ReadOnlySpan<byte> input)
    {
        var window = input[..Math.Min(input.Length, LmtpLimits.MaxReplyLength)];
        var length = 0;
        while (window[length..].IndexOf((byte)'\n') is >= 0 and var end)
        {
            var line = window.Slice(length, end);
            if (!IsValid(line) || !line.StartsWith(input[..3]))
                return Invalid;
            length += end + 1;
            if (line[3] != '-')
                return new(((line[0] - '0') * 100) + ((line[1] - '0') * 10) + (line[2] - '0'), length);
        }

        return input.Length < LmtpLimits.MaxReplyLength ? default : Invalid;
    }

    /// <param name="reply">A complete reply to LHLO.</param>
    public static LmtpExtensions ReadExtensions(ReadOnlySpan<byte> reply)
    {
        var extensions = LmtpExtensions.None;
        foreach (var range in reply.Split("\r\n"u8))
        {
            var keyword = reply[range].Length > 4 ? reply[range][4..].TrimEnd((byte)' ') : default;
            if (Ascii.EqualsIgnoreCase(keyword, "8BITMIME"u8))
                extensions |= LmtpExtensions.EightBitMime;
            else if (Ascii.EqualsIgnoreCase(keyword, "SMTPUTF8"u8))
                extensions |= LmtpExtensions.SmtpUtf8;
        }

        return extensions;
    }

    private static bool IsValid(ReadOnlySpan<byte> line) =>
        line is [>= (byte)'2' and <= (byte)'5', >= (byte)'0' and <= (byte)'9', >= (byte)'0' and <= (byte)'9', .. var rest, (byte)'\r']
        && rest is [] or [(byte)' ' or (byte)'-', ..]
        && !rest.Contains((byte)'\r');
}
