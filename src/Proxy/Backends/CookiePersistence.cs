using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Log;

namespace HaActors.Proxy.Backends;

/// <summary>Binds clients to servers with a cookie that the proxy adds to responses, or prefixes (HAProxy <c>cookie</c>).</summary>
internal sealed class CookiePersistence(CookieSettings settings)
{
    private readonly byte[] _name = Encoding.ASCII.GetBytes(settings.Name);
    private readonly ApplicationCookie _application = new(Encoding.ASCII.GetBytes(settings.Name));
    private readonly byte[] _attributes = Encoding.ASCII.GetBytes(
        "; path=/" + (settings.Domain.Length > 0 ? $"; domain={settings.Domain}" : "") + (settings.HttpOnly ? "; HttpOnly" : "")
        + (settings.Secure ? "; Secure" : "") + (settings.SameSite == CookieSameSite.Unset ? "" : $"; SameSite={settings.SameSite}")
        + "\r\n" + (settings.NoCache ? "Cache-Control: private\r\n" : ""));

    /// <summary>Reads the persistence cookie and removes it from the request if the server must not see it.</summary>
    /// <param name="writer">Receives the remaining cookies if the persistence cookie is removed.</param>
    /// <param name="record">Receives the cookie's state for the log.</param>
    /// <returns>The server that the cookie names, or null.</returns>
    public LoopServer? ProcessRequest(
        RequestHead head, ReadOnlySpan<byte> bytes, LoopBackend backend, scoped ref HeadWriter writer, ref HttpRecord record)
    {
        (record.ClientCookie, record.ServerCookie) = (RequestCookieState.None, ResponseCookieState.None);
        if (settings.Prefix)
            return null;
        LoopServer? bound = null;
        foreach (ref var field in head.Fields)
        {
            if (field.Name != FieldName.Cookie || field.Dropped || !TryRead(head.GetValue(bytes, field), backend, ref bound))
                continue;
            record.ClientCookie = bound is null ? RequestCookieState.Invalid : RequestCookieState.Valid;
            if (settings.Indirect)
            {
                field.Dropped = true;
                WriteOtherCookies(ref writer, head.GetValue(bytes, field));
            }
        }

        return bound;
    }

    /// <summary>With <c>prefix</c>: restores the application's cookie in a complete request head.</summary>
    /// <returns>The server that the prefix names, or null.</returns>
    public LoopServer? RemovePrefixes(scoped ref HeadWriter writer, LoopBackend backend, ref RequestCookieState state) =>
        settings.Prefix ? _application.RemovePrefixes(ref writer, backend, ref state) : null;

    /// <summary>Does the same for a subrequest, which is neither bound to a server nor logged.</summary>
    public void RemovePrefixes(scoped ref HeadWriter writer, LoopBackend backend)
    {
        var state = RequestCookieState.None;
        RemovePrefixes(ref writer, backend, ref state);
    }

    /// <summary>
    /// Returns true if the list has the persistence cookie. A browser sends it several times if it was also set for another path or a
    /// parent domain. As in HAProxy, the first value that names a server applies.
    /// </summary>
    private bool TryRead(ReadOnlySpan<byte> cookies, LoopBackend backend, ref LoopServer? bound)
    {
        var isPresent = false;
        while (Cookies.TryReadNext(ref cookies, out var pair))
        {
            if (!IsPersistenceCookie(pair))
                continue;
            isPresent = true;
            bound ??= backend.FindByCookie(pair[(_name.Length + 1)..]);
        }

        return isPresent;
    }

    /// <summary>Writes a Cookie header without the persistence cookie, or nothing if there are no other cookies.</summary>
    private void WriteOtherCookies(scoped ref HeadWriter writer, ReadOnlySpan<byte> cookies)
    {
        var first = true;
        while (Cookies.TryReadNext(ref cookies, out var pair))
        {
            if (IsPersistenceCookie(pair))
                continue;
            writer.Add(first ? "Cookie: "u8 : "; "u8);
            writer.Add(pair);
            first = false;
        }

        if (!first)
            writer.Add("\r\n"u8);
    }

    /// <summary>Drops any cookie that the server sets with the persistence cookie's name.</summary>
    public void DropFromResponse(ReadOnlySpan<byte> bytes, ResponseHead head)
    {
        if (settings.Prefix || settings.Preserve)
            return;
        foreach (ref var field in head.Fields)
        {
            if (field.Name == FieldName.SetCookie && IsPersistenceCookie(head.GetValue(bytes, field)))
                field.Dropped = true;
        }
    }

    /// <summary>Sets the cookie that binds the client to the server, unless the client already has it.</summary>
    /// <param name="bound">The server that the request's cookie named, or null.</param>
    public void WriteSetCookie(scoped ref HeadWriter writer, LoopServer? bound, LoopServer server, ref HttpRecord record)
    {
        // The client's cookie named a server that was unavailable, so the session used another one.
        if (bound is not null && bound != server)
            record.ClientCookie = RequestCookieState.Down;
        if (settings.Prefix)
            record.ServerCookie = _application.AddPrefixes(ref writer, server) ? ResponseCookieState.Prefixed : ResponseCookieState.None;
        else if (settings.Preserve && _application.IsSetBy(writer.Written))
            record.ServerCookie = ResponseCookieState.Preserved;
        else if (bound != server)
            Insert(ref writer, server, ref record);
    }

    private void Insert(scoped ref HeadWriter writer, LoopServer server, ref HttpRecord record)
    {
        record.ServerCookie = ResponseCookieState.Inserted;
        writer.Add("Set-Cookie: "u8);
        writer.Add(_name);
        writer.Add((byte)'=');
        writer.Add(server.Cookie);
        writer.Add(_attributes);
    }

    private bool IsPersistenceCookie(ReadOnlySpan<byte> pair) => Cookies.IsNamed(pair, _name);
}
