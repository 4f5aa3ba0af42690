using System.Text;

namespace HaActors.Proxy.Lmtp;

/// <summary>The kind of a client's line.</summary>
internal enum LmtpVerb : byte
{
    Incomplete,
    TooLong,

    /// <summary>The line has a control character, at which a server might split it.</summary>
    Unsafe,
    Unknown,
    Hello,
    Mail,
    Recipient,
    Data,
    Reset,
    Noop,
    Verify,
    StartTls,
    Quit,
}

/// <summary>One command of an LMTP client (RFC 2033). Like Dovecot, the parser accepts a line that ends with LF alone.</summary>
internal readonly ref struct LmtpCommand(LmtpVerb verb, int length, ReadOnlySpan<byte> argument = default)
{
    public LmtpVerb Verb { get; } = verb;

    /// <summary>With the line ending; 0 unless the line is complete.</summary>
    public int Length { get; } = length;

    /// <summary>The name after LHLO, or all that follows <c>MAIL FROM:</c> or <c>RCPT TO:</c>.</summary>
    public ReadOnlySpan<byte> Argument { get; } = argument;

    /// <summary>Reads the first command of the input.</summary>
    public static LmtpCommand Read(ReadOnlySpan<byte> input)
    {
        var end = input[..Math.Min(input.Length, LmtpLimits.MaxCommandLength)].IndexOf((byte)'\n');
        if (end < 0)
            return new(input.Length < LmtpLimits.MaxCommandLength ? LmtpVerb.Incomplete : LmtpVerb.TooLong, 0);

        var line = input[..end].EndsWith((byte)'\r') ? input[..(end - 1)] : input[..end];
        if (line.ContainsAnyInRange((byte)0, (byte)('\t' - 1)) || line.ContainsAnyInRange((byte)('\t' + 1), (byte)(' ' - 1)))
            return new(LmtpVerb.Unsafe, end + 1);
        line = line.TrimEnd((byte)' ');
        var verb = TakeVerb(ref line);
        return new(verb, end + 1, line.TrimStart((byte)' '));
    }

    private static LmtpVerb TakeVerb(scoped ref ReadOnlySpan<byte> line)
    {
        if (TryTake(ref line, "RCPT TO:"u8))
            return LmtpVerb.Recipient;
        if (TryTake(ref line, "MAIL FROM:"u8))
            return LmtpVerb.Mail;
        if (TryTake(ref line, "LHLO "u8))
            return LmtpVerb.Hello;
        if (TryTake(ref line, "VRFY "u8))
            return LmtpVerb.Verify;
        if (TryTake(ref line, "NOOP "u8))
            return LmtpVerb.Noop;
        return line switch
        {
            _ when Ascii.EqualsIgnoreCase(line, "DATA"u8) => LmtpVerb.Data,
            _ when Ascii.EqualsIgnoreCase(line, "RSET"u8) => LmtpVerb.Reset,
            _ when Ascii.EqualsIgnoreCase(line, "QUIT"u8) => LmtpVerb.Quit,
            _ when Ascii.EqualsIgnoreCase(line, "NOOP"u8) => LmtpVerb.Noop,
            _ when Ascii.EqualsIgnoreCase(line, "STARTTLS"u8) => LmtpVerb.StartTls,
            _ => LmtpVerb.Unknown,
        };
    }

    private static bool TryTake(scoped ref ReadOnlySpan<byte> line, scoped ReadOnlySpan<byte> start)
    {
        if (line.Length < start.Length || !Ascii.EqualsIgnoreCase(line[..start.Length], start))
            return false;
        line = line[start.Length..];
        return true;
    }
}
