using System.Collections.Immutable;
using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Log;

namespace HaActors.Proxy.Backends;

/// <summary>Binds clients to servers with a cookie that the proxy adds to responses, or prefixes (HAProxy <c>cookie</c>).</summary>
/// <param name="shared">
/// See <see cref="RouteSettings.SharedCookies"/>. They are set together with the own cookie, so that simultaneous first requests to several
/// paths end with one server. A cookie that names another working server stays, because it may lead to another session.
/// </param>
internal sealed class CookiePersistence(CookieSettings settings, ImmutableArray<CookieSettings> shared)
{
    private readonly InsertedCookie _own = new(settings);
    private readonly InsertedCookie[] _shared = [.. shared.Select(other => new InsertedCookie(other))];
    private readonly ApplicationCookie _application = new(Encoding.ASCII.GetBytes(settings.Name));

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
        LoopServer? ofOtherPath = null;
        foreach (ref var field in head.Fields)
        {
            if (field.Name != FieldName.Cookie || field.Dropped)
                continue;
            var isPresent = _own.TryRead(head.GetValue(bytes, field), backend, ref bound);
            foreach (var other in _shared)
                isPresent |= other.TryRead(head.GetValue(bytes, field), backend, ref ofOtherPath);
            if (!isPresent)
                continue;
            record.ClientCookie = (bound ?? ofOtherPath) is null ? RequestCookieState.Invalid : RequestCookieState.Valid;
            if (settings.Indirect)
            {
                field.Dropped = true;
                WriteOtherCookies(ref writer, head.GetValue(bytes, field));
            }
        }

        return bound ?? ofOtherPath;
    }

    /// <summary>Returns the server that the backend's own inserted cookie names, or null. Does not change the request.</summary>
    public LoopServer? FindServer(RequestHead head, ReadOnlySpan<byte> bytes, LoopBackend backend) => _own.FindServer(head, bytes, backend);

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
            if (field.Name == FieldName.SetCookie && _own.IsNameOf(head.GetValue(bytes, field)))
                field.Dropped = true;
        }
    }

    /// <summary>Sets the cookie that binds the client to the server, unless the client already has it.</summary>
    /// <param name="bound">The server that the request's cookie named, or null.</param>
    /// <param name="request">The request's head, whose fields lie in <paramref name="bytes"/>.</param>
    public void WriteSetCookie(
        scoped ref HeadWriter writer,
        LoopServer? bound,
        LoopServer server,
        ref HttpRecord record,
        RequestHead request,
        scoped ReadOnlySpan<byte> bytes)
    {
        // The client's cookie named a server that was unavailable, so the session used another one.
        if (bound is not null && bound != server)
            record.ClientCookie = RequestCookieState.Down;
        if (settings.Prefix)
        {
            record.ServerCookie = _application.AddPrefixes(ref writer, server) ? ResponseCookieState.Prefixed : ResponseCookieState.None;
        }
        else if (settings.Preserve && _application.IsSetBy(writer.Written))
        {
            record.ServerCookie = ResponseCookieState.Preserved;
        }
        else if (bound != server || (_shared.Length > 0 && _own.FindServer(request, bytes, server.Backend) != server))
        {
            record.ServerCookie = ResponseCookieState.Inserted;
            _own.Write(ref writer, server);
            foreach (var other in _shared)
            {
                var named = other.FindServer(request, bytes, server.Backend);
                if (named != server && (named is null || named == bound))
                    other.Write(ref writer, server);
            }

            if (settings.NoCache)
                writer.Add("Cache-Control: private\r\n"u8);
        }
    }

    private bool IsPersistenceCookie(ReadOnlySpan<byte> pair)
    {
        foreach (var other in _shared)
        {
            if (other.IsNameOf(pair))
                return true;
        }

        return _own.IsNameOf(pair);
    }
}
