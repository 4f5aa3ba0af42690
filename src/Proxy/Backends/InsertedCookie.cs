using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Wire.Http1;

namespace HaActors.Proxy.Backends;

/// <summary>Reads and writes one cookie whose value names a server. Allocates nothing.</summary>
internal sealed class InsertedCookie(CookieSettings settings)
{
    private readonly byte[] _name = Encoding.ASCII.GetBytes(settings.Name);
    private readonly byte[] _attributes = Encoding.ASCII.GetBytes(
        "; path=/" + (settings.Domain.Length > 0 ? $"; domain={settings.Domain}" : "") + (settings.HttpOnly ? "; HttpOnly" : "")
        + (settings.Secure ? "; Secure" : "") + (settings.SameSite == CookieSameSite.Unset ? "" : $"; SameSite={settings.SameSite}")
        + "\r\n");

    public bool IsNameOf(ReadOnlySpan<byte> pair) => Cookies.IsNamed(pair, _name);

    /// <summary>
    /// Returns true if the list has the cookie. A browser sends it several times if it was also set for another path or a parent domain. As
    /// in HAProxy, the first value that names a server applies.
    /// </summary>
    public bool TryRead(ReadOnlySpan<byte> cookies, LoopBackend backend, ref LoopServer? bound)
    {
        var isPresent = false;
        while (Cookies.TryReadNext(ref cookies, out var pair))
        {
            if (!IsNameOf(pair))
                continue;
            isPresent = true;
            bound ??= backend.FindByCookie(pair[(_name.Length + 1)..]);
        }

        return isPresent;
    }

    /// <summary>Returns the server that the client's cookie names, even if the cookie was not forwarded. Null if there is none.</summary>
    public LoopServer? FindServer(RequestHead head, ReadOnlySpan<byte> bytes, LoopBackend backend)
    {
        LoopServer? bound = null;
        foreach (ref readonly var field in head.Fields)
        {
            if (field.Name == FieldName.Cookie)
                TryRead(head.GetValue(bytes, field), backend, ref bound);
        }

        return bound;
    }

    public void Write(scoped ref HeadWriter writer, LoopServer server)
    {
        writer.Add("Set-Cookie: "u8);
        writer.Add(_name);
        writer.Add((byte)'=');
        writer.Add(server.Cookie);
        writer.Add(_attributes);
    }
}
