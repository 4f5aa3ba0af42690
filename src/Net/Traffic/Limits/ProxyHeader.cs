using System.Text;
using HaActors.Net.Model;

namespace HaActors.Net.Traffic.Limits;

/// <summary>A <see cref="ProxyGroup"/>, prepared for lookups that allocate nothing.</summary>
internal sealed class ProxyHeader(ProxyGroup group)
{
    public AddressRanges Senders { get; } = AddressRanges.Of(group.Networks);

    /// <summary>In lower case.</summary>
    public byte[] Name { get; } = Encoding.ASCII.GetBytes(group.Header.ToLowerInvariant());

    /// <summary>True for X-Forwarded-For, to which every proxy appends.</summary>
    public bool IsList { get; } = group.Header.Equals("X-Forwarded-For", StringComparison.OrdinalIgnoreCase);

    public bool SendsScheme => group.SendsScheme;

    /// <summary>True if a server could take a field for this header. CGI and WSGI treat all separators alike.</summary>
    public bool Resembles(ReadOnlySpan<byte> field)
    {
        if (field.Length != Name.Length)
            return false;
        for (var i = 0; i < field.Length; i++)
        {
            if (Normalize(field[i]) != Normalize(Name[i]))
                return false;
        }

        return true;
    }

    private static int Normalize(byte character) => char.IsAsciiLetterOrDigit((char)character) ? character | 0x20 : '-';
}
