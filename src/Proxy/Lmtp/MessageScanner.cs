namespace HaActors.Proxy.Lmtp;

/// <summary>Why <see cref="MessageScanner.Scan"/> has stopped.</summary>
internal enum MessageStop : byte
{
    NeedsInput,

    /// <summary>The scanned bytes end with a dot that a server might take for the end of the message. Send a second dot after it.</summary>
    AmbiguousDot,

    /// <summary>The scanned bytes end with the line that ends the message.</summary>
    End,
}

/// <summary>
/// Finds the end of a message, which is only CRLF, a dot and CRLF (RFC 5321 section 4.1.1.4). Dovecot also ends a message at a dot between
/// bare LFs, and would execute the rest as commands (SMTP smuggling). The default value is at the start of a message.
/// </summary>
internal struct MessageScanner
{
    private Position _position;

    private enum Position : byte
    {
        AfterCrLf,
        AfterBareLf,
        AfterCr,
        InLine,
    }

    /// <summary>Returns the number of bytes to pass on. The next call must begin with the others, which are at most two.</summary>
    public int Scan(ReadOnlySpan<byte> input, out MessageStop stop)
    {
        stop = MessageStop.NeedsInput;
        var length = 0;
        while (length < input.Length)
        {
            var rest = input[length..];
            if (_position is Position.AfterCrLf or Position.AfterBareLf)
            {
                if (".\r"u8.StartsWith(rest))
                    break;
                if (_position == Position.AfterCrLf && rest.StartsWith(".\r\n"u8))
                {
                    stop = MessageStop.End;
                    return length + 3;
                }

                if (rest.StartsWith(".\r\n"u8) || rest.StartsWith(".\n"u8))
                {
                    stop = MessageStop.AmbiguousDot;
                    _position = Position.InLine;
                    return length + 1;
                }
            }

            var lineBreak = rest.IndexOf("\n."u8);
            var text = lineBreak < 0 ? rest : rest[..(lineBreak + 1)];
            _position = GetPositionAfter(text);
            length += text.Length;
        }

        return length;
    }

    private readonly Position GetPositionAfter(ReadOnlySpan<byte> text) => text switch
    {
        [.., (byte)'\r', (byte)'\n'] => Position.AfterCrLf,
        [(byte)'\n'] when _position == Position.AfterCr => Position.AfterCrLf,
        [.., (byte)'\n'] => Position.AfterBareLf,
        [.., (byte)'\r'] => Position.AfterCr,
        _ => Position.InLine,
    };
}
