using System.Text;
using HaActors.Net.Model;

namespace HaActors.Net.Mailboxes;

/// <summary>
/// Turns a login name into the key of its mailbox, as Dovecot does: the name ends at the master separator, ASCII letters become lower case,
/// and a name without <c>@</c> gets the default domain.
/// </summary>
public static class UserName
{
    /// <summary>The longest login name, in bytes.</summary>
    public const int MaxLength = 255;

    /// <summary>The longest name with <c>@</c> and the longest domain.</summary>
    public const int MaxKeyLength = 512;

    /// <param name="name">At most <see cref="MaxLength"/> bytes.</param>
    /// <param name="buffer">At least <see cref="MaxKeyLength"/> bytes. The result is a part of it.</param>
    public static ReadOnlySpan<byte> Normalize(ReadOnlySpan<byte> name, MailboxRules rules, Span<byte> buffer)
    {
        var separator = rules.MasterSeparator.Length == 0 ? -1 : name.IndexOf((byte)rules.MasterSeparator[0]);
        var length = separator < 0 ? name.Length : separator;
        CopyInLowerCase(name[..length], buffer);
        if (rules.DefaultDomain.Length == 0 || buffer[..length].Contains((byte)'@'))
            return buffer[..length];

        buffer[length++] = (byte)'@';
        length += Encoding.UTF8.GetBytes(rules.DefaultDomain, buffer[length..]);
        return buffer[..length];
    }

    /// <summary>Returns the last <c>@</c> and what follows it; empty if there is none.</summary>
    public static ReadOnlySpan<byte> DomainOf(ReadOnlySpan<byte> key)
    {
        var at = key.LastIndexOf((byte)'@');
        return at < 0 ? default : key[at..];
    }

    /// <summary>Returns what precedes the last <c>@</c>, or the whole key.</summary>
    public static ReadOnlySpan<byte> WithoutDomain(ReadOnlySpan<byte> key) => key[..^DomainOf(key).Length];

    /// <summary>Returns <c>NAME@*</c>, which no line of the map can have.</summary>
    /// <param name="buffer">At least <see cref="MaxKeyLength"/> bytes. The result is a part of it.</param>
    public static ReadOnlySpan<byte> WithAnyDomain(scoped ReadOnlySpan<byte> key, Span<byte> buffer)
    {
        var name = WithoutDomain(key);
        name.CopyTo(buffer);
        "@*"u8.CopyTo(buffer[name.Length..]);
        return buffer[..(name.Length + 2)];
    }

    /// <summary>Changes only ASCII letters.</summary>
    public static void CopyInLowerCase(ReadOnlySpan<byte> text, Span<byte> destination)
    {
        for (var i = 0; i < text.Length; i++)
            destination[i] = char.IsAsciiLetterUpper((char)text[i]) ? (byte)(text[i] | 0x20) : text[i];
    }
}
