using System.Text;
using System.Text.RegularExpressions;
using HaActors.Net.Mailboxes;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Lmtp;
using static HaActors.Bench.Fuzz.Invariant;

namespace HaActors.Bench.Fuzz;

/// <summary>Fuzz targets for LMTP: a client's commands and message, and a server's replies.</summary>
internal static partial class LmtpParsers
{
    public static IEnumerable<FuzzTarget> All =>
    [
        Create("lmtp-commands", FuzzCommands, LmtpLimits.MaxCommandLength + 1000,
            ["LHLO ", "MAIL FROM:", "RCPT TO:", "DATA", "RSET", "QUIT", "<", ">", "@", "\"", "\\", "+", ":", " SMTPUTF8", "\r\n", "\0"],
            "LHLO mx\r\nMAIL FROM:<a@b> BODY=8BITMIME SMTPUTF8\r\nRCPT TO:<@r:\"c d\\\"\"@e> X=1\r\nRCPT TO:<f+g@h>\r\nDATA\r\nQUIT\r\n"),
        Create("lmtp-message", FuzzMessage, 200, [".", "\r", "\n", "\r\n", "\r\n.\r\n", "\n.\n"], "a\r\n..\r\nb\n.\r\nc\r\n.\r\nQUIT\r\n"),
        Create("lmtp-replies", FuzzReplies, LmtpLimits.MaxReplyLength + 1000, ["250", "550", "-", " ", "\r\n", "\n", "8BITMIME"],
            "220 s\r\n250-s\r\n250-8BITMIME\r\n250 SMTPUTF8\r\n354\r\n452-a\r\n452 b\r\n"),
    ];

    private static FuzzTarget Create(string name, FuzzTarget.Parser parse, int maxLength, string[] tokens, string sample) =>
        new(name, [Encoding.UTF8.GetBytes(sample)], [.. tokens.Select(Encoding.UTF8.GetBytes)], parse) { MaxLength = maxLength };

    /// <summary>Whatever is passed on to a server must be one line.</summary>
    private static long FuzzCommands(Span<byte> input)
    {
        Span<byte> user = stackalloc byte[UserName.MaxLength];
        Span<byte> buffer = stackalloc byte[LmtpLimits.MaxCommandLength + 1];
        var path = 0L;
        while (LmtpCommand.Read(input) is { Length: > 0 } command)
        {
            Require(command.Length <= LmtpLimits.MaxCommandLength && !command.Argument.ContainsAny("\r\n\0"u8));
            Require(LmtpCommand.Read(input[..(command.Length - 1)]).Verb == LmtpVerb.Incomplete);
            Require(MailPath.GetUser(command.Argument, "+", user).Length <= command.Argument.Length);
            var mail = new HeadWriter(buffer);
            MailPath.WriteMailCommand(command.Argument, LmtpExtensions.EightBitMime, ref mail);
            Require(command.Verb != LmtpVerb.Mail || !mail.Overflowed);
            path |= 1L << (int)command.Verb;
            input = input[command.Length..];
        }

        return path;
    }

    /// <summary>However the input is split, a lenient server must find the end of the message where a strict one does.</summary>
    private static long FuzzMessage(Span<byte> input)
    {
        var sent = Forward(input, input.Length, out var consumed);
        var end = ("\r\n" + Encoding.Latin1.GetString(input)).IndexOf("\r\n.\r\n", StringComparison.Ordinal);
        var lenient = LenientEnd().Match(sent);
        Require(sent == Forward(input, 1 + (input.Length % 3), out _));
        Require(end < 0 ? !lenient.Success : consumed == end + 3 && lenient.Index + lenient.Length == sent.Length);
        return (Math.Min(sent.Length - consumed, 9) * 2) + (end < 0 ? 0 : 1);
    }

    private static string Forward(ReadOnlySpan<byte> input, int readLength, out int consumed)
    {
        var scanner = default(MessageScanner);
        var sent = new StringBuilder();
        var received = consumed = 0;
        while (true)
        {
            var length = scanner.Scan(input[consumed..received], out var stop);
            sent.Append(Encoding.Latin1.GetString(input.Slice(consumed, length))).Append(stop == MessageStop.AmbiguousDot ? "." : "");
            consumed += length;
            Require(stop != MessageStop.NeedsInput || received - consumed <= 2);
            if (stop == MessageStop.End || (stop == MessageStop.NeedsInput && received == input.Length))
                return sent.ToString();
            if (stop == MessageStop.NeedsInput)
                received = Math.Min(received + readLength, input.Length);
        }
    }

    private static long FuzzReplies(Span<byte> input)
    {
        var path = 0L;
        while (LmtpReply.Read(input) is { Length: > 0 } reply)
        {
            var text = input[..reply.Length];
            Require(reply is { Code: >= 200 and < 600, Length: <= LmtpLimits.MaxReplyLength } && text.EndsWith("\r\n"u8));
            Require(LmtpReply.Read(text[..^1]).Length == 0 && text.Count("\r\n"u8) == text.Count((byte)'\n'));
            path |= (1L << (reply.Code / 100)) | (long)LmtpReply.ReadExtensions(text);
            input = input[reply.Length..];
        }

        return path;
    }

    [GeneratedRegex(@"(\A|\n)\.\r?\n")]
    private static partial Regex LenientEnd();
}
