using System.Text;
using HaActors.Net.Wire.Http1;

namespace HaActors.Proxy.Lmtp;

/// <summary>Reads the argument of MAIL and RCPT (RFC 5321 section 4.1.2). It accepts any text: only a server may refuse one.</summary>
internal static class MailPath
{
    /// <summary>Returns the recipient as a login name: without brackets, source route, quotes and tag.</summary>
    /// <param name="delimiters">The characters that begin a tag, as in <c>bob+news</c>.</param>
    /// <param name="buffer">The result is a part of it, and is truncated to its length.</param>
    public static ReadOnlySpan<byte> GetUser(scoped ReadOnlySpan<byte> argument, string delimiters, Span<byte> buffer)
    {
        var address = argument[..FindEnd(argument)].TrimStart((byte)'<').TrimEnd((byte)'>');
        if (address.StartsWith((byte)'@'))
            address = address[(address.IndexOf((byte)':') + 1)..];
        var at = address.EndsWith((byte)'"') ? -1 : address.LastIndexOf((byte)'@');
        var localPart = at < 0 ? address : address[..at];

        var user = new HeadWriter(buffer);
        for (var i = 0; i < localPart.Length; i++)
        {
            if (localPart[i] == '"')
                continue;
            if (localPart[i] == '\\' && i + 1 < localPart.Length)
                i++;
            // As in Postfix, a delimiter at the start belongs to the name.
            if (user.Length > 0 && delimiters.Contains((char)localPart[i]))
                break;
            user.Add(localPart[i]);
        }

        user.Add(address[localPart.Length..]);
        return user.Written;
    }

    /// <summary>
    /// Writes the MAIL command for a server, without the parameters of the extensions that it lacks. The client has used them only because
    /// the node offers them, so they must not make the server bounce the message.
    /// </summary>
    public static void WriteMailCommand(scoped ReadOnlySpan<byte> argument, LmtpExtensions offered, ref HeadWriter command)
    {
        var end = FindEnd(argument);
        command.Add("MAIL FROM:"u8);
        command.Add(argument[..end]);
        var parameters = argument[end..];
        foreach (var range in parameters.Split((byte)' '))
        {
            var parameter = parameters[range];
            if (parameter.IsEmpty || (FindExtension(parameter) & ~offered) != 0)
                continue;
            command.Add((byte)' ');
            command.Add(parameter);
        }

        command.Add("\r\n"u8);
    }

    private static LmtpExtensions FindExtension(ReadOnlySpan<byte> parameter)
    {
        if (Ascii.EqualsIgnoreCase(parameter, "BODY=8BITMIME"u8) || Ascii.EqualsIgnoreCase(parameter, "BODY=7BIT"u8))
            return LmtpExtensions.EightBitMime;
        return Ascii.EqualsIgnoreCase(parameter, "SMTPUTF8"u8) ? LmtpExtensions.SmtpUtf8 : LmtpExtensions.None;
    }

    /// <summary>Returns the offset of the first space outside quotes, or else the length.</summary>
    private static int FindEnd(ReadOnlySpan<byte> argument)
    {
        var isQuoted = false;
        for (var i = 0; i < argument.Length; i++)
        {
            if (argument[i] == ' ' && !isQuoted)
                return i;
            if (argument[i] == '"')
                isQuoted = !isQuoted;
            else if (argument[i] == '\\')
                i++;
        }

        return argument.Length;
    }
}
