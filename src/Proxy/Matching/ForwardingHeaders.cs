using System.Text;

namespace HaActors.Proxy.Matching;

/// <summary>Recognizes the headers in which proxies pass on a client's address.</summary>
internal static class ForwardingHeaders
{
    private static readonly string[] Endings =
        ["forwarded", "forwarded-for", "-ip", "-ipv4", "-ipv6", "clientip", "socketip", "realip", "-addr", "-address"];

    /// <summary>True for names such as Forwarded, X-Forwarded-For, X-Real-IP and CloudFront-Viewer-Address. Allocates nothing.</summary>
    public static bool Contains(string name)
    {
        foreach (var ending in Endings)
        {
            if (name.EndsWith(ending, StringComparison.OrdinalIgnoreCase))
                return true;
        }

        return false;
    }

    /// <summary>Like <see cref="Contains(string)"/>, for a name in lower case.</summary>
    public static bool Contains(ReadOnlySpan<byte> name)
    {
        foreach (var ending in Endings)
        {
            if (name.Length >= ending.Length && Ascii.Equals(name[^ending.Length..], ending))
                return true;
        }

        return false;
    }
}
