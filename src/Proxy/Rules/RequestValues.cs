using System.Collections.Immutable;
using HaActors.Net.Common;
using HaActors.Net.Model;
using HaActors.Net.Native.Network;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Jwt;
using HaActors.Proxy.Log;
using HaActors.Proxy.Matching;

namespace HaActors.Proxy.Rules;

/// <summary>The table of request values. The manual calls them variables.</summary>
public static class RequestValues
{
    public static ImmutableArray<RequestValue> All { get; } =
    [
        new("src", "The client's address.", "%[src]", ValueScope.Connection,
            (scoped ref writer, scoped in message, _, _) => WriteAddress(ref writer, message.Source))
        { Kind = ValueKind.Source },
        new("src_port", "The client's port.", "%[src_port]", ValueScope.Connection,
            (scoped ref writer, scoped in message, _, _) => WriteNumber(ref writer, message.Source.Port))
        { Kind = ValueKind.Number },
        new("country", "The code of the client's country, such as DE.", "%[country]", ValueScope.Connection, GeoIpLookup.WriteCountry),
        new("asn", "The number of the client's autonomous system.", "%[asn]", ValueScope.Connection, GeoIpLookup.WriteAsn)
        { Kind = ValueKind.Number },
        new("dst", "The address that the client connected to.", "%[dst]", ValueScope.Connection,
            (scoped ref writer, scoped in message, _, _) => WriteAddress(ref writer, message.Destination))
        { Kind = ValueKind.Address },
        new("dst_port", "The port that the client connected to.", "%[dst_port]", ValueScope.Connection,
            (scoped ref writer, scoped in message, _, _) => WriteNumber(ref writer, message.Destination.Port))
        { Kind = ValueKind.Number },
        new("ssl_fc", "1 if the client uses TLS, otherwise 0.", "%[ssl_fc]", ValueScope.Tls,
            (scoped ref writer, scoped in message, _, _) => Write(ref writer, message.IsTls ? "1"u8 : "0"u8)),
        new("ssl_fc_sni", "The server name of the client's TLS handshake.", "%[ssl_fc_sni]", ValueScope.Tls, WriteServerName),
        new("ssl_fc_protocol", "The client's TLS version, such as TLSv1.3.", "%[ssl_fc_protocol]", ValueScope.Tls,
            (scoped ref writer, scoped in message, _, _) => Write(ref writer, message.TlsProtocol)),
        new("ssl_fc_cipher", "The OpenSSL name of the client's TLS cipher.", "%[ssl_fc_cipher]", ValueScope.Tls,
            (scoped ref writer, scoped in message, _, _) => Write(ref writer, message.TlsCipher)),
        new("ssl_c_s_dn[(ATTRIBUTE[,POSITION])]", "The subject of the client's certificate, or one of its attributes.", "%[ssl_c_s_dn(CN)]",
            ValueScope.Tls, (scoped ref writer, scoped in message, name, _) => ClientSubject.TryWrite(ref writer, message.Client, name))
        { Kind = ValueKind.Bytes, Validate = ClientSubject.Validate },
        new("method", "The request's method.", "%[method]", ValueScope.Request,
            (scoped ref writer, scoped in message, _, _) => Write(ref writer, message.Request!.MethodText(message.Bytes))),
        new("path", "The request's path without the query.", "%[path]", ValueScope.Request, WritePath) { Kind = ValueKind.Path },
        new("query", "The request's query with its question mark.", "%[query]", ValueScope.Request, WriteQuery) { Kind = ValueKind.Query },
        new("uri", "The request's path and query.", "%[uri]", ValueScope.Request,
            (scoped ref writer, scoped in message, name, form) =>
                WritePath(ref writer, message, name, form) | WriteQuery(ref writer, message, name, form))
        { Kind = ValueKind.Uri },
        new("host", "The request's host, with the port if the client sent one.", "%[host]", ValueScope.Request,
            (scoped ref writer, scoped in message, _, _) => Write(ref writer, FindHeader(message, "host"u8, out _)))
        { Kind = ValueKind.Host },
        new("hdr(NAME)", "The last comma-separated value of a header.", "%[hdr(X-Forwarded-For)]", ValueScope.Message, WriteLastItem)
        { Kind = ValueKind.Header, Validate = ToLower },
        new("fhdr(NAME)", "The last header of this name, not split at commas.", "%[fhdr(Accept)]", ValueScope.Message, WriteHeader)
        { Kind = ValueKind.FullHeader, Validate = ToLower },
        new("cookie(NAME)", "The first request cookie of this name.", "%[cookie(session)]", ValueScope.Request, WriteCookie)
        { Kind = ValueKind.Cookie },
        new("url_param(NAME)", "The first query parameter of this name, not decoded.", "%[url_param(id)]", ValueScope.Request,
            (scoped ref writer, scoped in message, name, _) => WriteParameter(ref writer, message, name, needsValue: false))
        { Kind = ValueKind.Parameter },
        new("var(NAME)", "The value that set-var has stored.", "%[var(txn.site)]", ValueScope.Rules, WriteVariable)
        { Kind = ValueKind.Variable, Validate = ToLower },
        new("str(TEXT)", "A fixed text, as the key of a map.", "%[str(active),map(/etc/haactors/sites.map)]", ValueScope.Connection,
            (scoped ref writer, scoped in _, text, _) => Write(ref writer, text))
        { Validate = ValidateConstant },
        new("auth_user", "The user that an earlier basic-auth rule has verified.", "%[auth_user]", ValueScope.Rules,
            (scoped ref writer, scoped in message, _, _) => Write(ref writer, message.User))
        { Login = LoginKinds.Password },
        new("jwt(CLAIM)", "A claim of the token that jwt has verified.", "%[jwt(sub)]", ValueScope.Rules,
            (scoped ref writer, scoped in message, name, _) => message.State?.Claims?.Find(name).TryWrite(ref writer) == true)
        { Kind = ValueKind.Bytes, Login = LoginKinds.Token, Validate = JwtSyntax.ValidateClaim },
        new("unique_id", "The request's ID, a random UUID.", "%[unique_id]", ValueScope.Message,
            (scoped ref writer, scoped in message, _, _) => message.State is { } request && WriteId(ref writer, ref request.Id)),
        new("uuid", "A random UUID that differs for each request and each placeholder.", "%[uuid]", ValueScope.Message, WriteUuid),
        new("fe_name", "The frontend's name.", "%[fe_name]", ValueScope.Connection,
            (scoped ref writer, scoped in message, _, _) => WriteName(ref writer, message.Client.FrontendName)),
        new("be_name", "The backend's name, in a backend's rules and in response-rules.", "%[be_name]", ValueScope.Backend,
            (scoped ref writer, scoped in message, _, _) => WriteName(ref writer, message.State?.BackendName)),
        new("srv_name", "The name of the server that responded, in response-rules.", "%[srv_name]", ValueScope.Response,
            (scoped ref writer, scoped in message, _, _) => WriteName(ref writer, message.State?.ServerName)),
    ];

    /// <param name="needsValue">True to skip a parameter without an equals sign.</param>
    internal static bool WriteParameter(scoped ref HeadWriter writer, scoped in MessageView message, byte[] name, bool needsValue)
    {
        var query = message.Query;
        return QueryString.TryFindNext(ref query, name, out var value, needsValue) && (Write(ref writer, value) || value.IsEmpty);
    }

    private static bool Write(scoped ref HeadWriter writer, scoped ReadOnlySpan<byte> value)
    {
        writer.Add(value);
        return !value.IsEmpty;
    }

    private static bool WriteNumber(scoped ref HeadWriter writer, int number)
    {
        writer.Add(number);
        return true;
    }

    private static bool WriteName(scoped ref HeadWriter writer, string? name)
    {
        writer.AddLatin1(name);
        return name is [_, ..];
    }

    private static bool WriteAddress(scoped ref HeadWriter writer, SocketName name)
    {
        Span<byte> text = stackalloc byte[AddressText.MaxLength];
        return Write(ref writer, text[..AddressText.Write(name.AddressBytes, text)]);
    }

    private static bool WriteId(scoped ref HeadWriter writer, scoped ref RequestId id) =>
        Write(ref writer, id.Format(stackalloc byte[RequestId.Length]));

    private static bool WriteUuid(scoped ref HeadWriter writer, scoped in MessageView message, byte[] name, UriForm form) =>
        Write(ref writer, default(RequestId).Format(stackalloc byte[RequestId.Length]));

    // OpenSSL accepts any bytes, including line breaks.
    private static bool WriteServerName(scoped ref HeadWriter writer, scoped in MessageView message, byte[] name, UriForm form) =>
        !message.TlsServerName.ContainsAnyExcept(HeadSyntax.Host) && Write(ref writer, message.TlsServerName);

    // The target URI of OPTIONS * has an empty path (RFC 9112 section 3.3).
    private static bool WritePath(scoped ref HeadWriter writer, scoped in MessageView message, byte[] name, UriForm form) =>
        form == UriForm.Forwarded
            ? message.RawPath is not [(byte)'*'] && Write(ref writer, message.Path)
            : Write(ref writer, message.NormalizedPath);

    private static bool WriteQuery(scoped ref HeadWriter writer, scoped in MessageView message, byte[] name, UriForm form) =>
        form != UriForm.Forwarded && message.Normalized is { Differs: true } target
            ? Write(ref writer, target.Url[target.Path.Length..])
            : Write(ref writer, message.Query);

    private static bool WriteHeader(scoped ref HeadWriter writer, scoped in MessageView message, byte[] name, UriForm form) =>
        Write(ref writer, FindHeader(message, name, out var exists)) || exists;

    private static bool WriteLastItem(scoped ref HeadWriter writer, scoped in MessageView message, byte[] name, UriForm form) =>
        Write(ref writer, HeaderItems.GetLastItem(FindHeader(message, name, out var exists))) || exists;

    private static bool WriteCookie(scoped ref HeadWriter writer, scoped in MessageView message, byte[] name, UriForm form) =>
        Cookies.TryFind(message.Bytes, message.Request!, name, out var value) && (Write(ref writer, value) || value.IsEmpty);

    private static bool WriteVariable(scoped ref HeadWriter writer, scoped in MessageView message, byte[] name, UriForm form) =>
        ((form != UriForm.Forwarded && message.TryGetNormalizedVariable(name, out var value)) || message.TryGetVariable(name, out value))
        && Write(ref writer, value);

    private static ReadOnlySpan<byte> FindHeader(scoped in MessageView message, scoped ReadOnlySpan<byte> name, out bool exists)
    {
        ReadOnlySpan<byte> last = default;
        exists = false;
        for (var position = 0; message.TryGetNextHeader(name, ref position, out var value); exists = true)
            last = value;
        return last;
    }

    private static string ToLower(string name) => name.ToLowerInvariant();

    private static string ValidateConstant(string text) =>
        text.All(character => character is > ' ' and <= '~' && !"\"'(),[]{}".Contains(character))
            ? text
            : throw new FormatException($"str({text}): must be ASCII without spaces, quotes, commas or brackets");
}
