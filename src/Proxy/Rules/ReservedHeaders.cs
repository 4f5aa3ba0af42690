using System.Text;
using HaActors.Net.Wire.Http1;

namespace HaActors.Proxy.Rules;

/// <summary>Request headers that only the proxy may set.</summary>
internal sealed class ReservedHeaders(IEnumerable<string> names)
{
    private readonly byte[][] _names = [.. names.Select(Encoding.ASCII.GetBytes)];

    /// <summary>Returns null if there are no names, so that requests can skip the header check entirely.</summary>
    public static ReservedHeaders? CreateIfAny(IEnumerable<string> names) => names.Any() ? new ReservedHeaders(names) : null;

    /// <summary>Removes the headers from a request. No rule sees them afterwards, even one that reads the request as received.</summary>
    public void RemoveFrom(MessageHead head, ReadOnlySpan<byte> bytes)
    {
        foreach (ref var field in head.Fields)
        {
            if (Contains(bytes.Slice(field.Start, field.NameLength)))
                (field.NameLength, field.Dropped, field.Removed) = (0, true, true);
        }
    }

    public bool Contains(ReadOnlySpan<byte> name)
    {
        foreach (var reserved in _names)
        {
            if (IsSameName(name, reserved))
                return true;
        }

        return false;
    }

    private static bool IsSameName(ReadOnlySpan<byte> one, ReadOnlySpan<byte> other)
    {
        if (one.Length != other.Length)
            return false;
        for (var i = 0; i < one.Length; i++)
        {
            if (NormalizeCharacter(one[i]) != NormalizeCharacter(other[i]))
                return false;
        }

        return true;
    }

    // CGI, PHP and WSGI turn Remote-User, Remote_User and sometimes Remote.User into the same variable.
    private static int NormalizeCharacter(byte character) => char.IsAsciiLetterOrDigit((char)character) ? character | 0x20 : '-';
}
