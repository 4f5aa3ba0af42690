using System.Collections.Immutable;

namespace HaActors.Net.Syntax;

/// <summary>The variables and converters in the texts of rules, written as <c>%[VARIABLE,CONVERTER,...]</c>.</summary>
public static class TemplateSyntax
{
    public static IEnumerable<SyntaxEntry> Variables => VariableTable;

    public static ImmutableArray<SyntaxEntry> Converters { get; } =
    [
        new("lower", "Converts ASCII letters to lower case.", "%[host,lower]"),
        new("upper", "Converts ASCII letters to upper case.", "%[method,upper]"),
        new("field(INDEX,DELIMITERS)", "Selects a field, counting from 1, or from the end if negative.", "%[host,field(1,:)]"),
        new("word(INDEX,DELIMITERS)", "Like field, but skips empty fields.", "%[path,word(1,/)]"),
        new("host_only", "Removes a final port, and converts to lower case.", "%[host,host_only]"),
        new("bool", "Yields 1 if the value starts with a number other than 0, otherwise 0.", "%[hdr(DNT),bool]"),
        new("iif(TRUE,FALSE)", "Yields FALSE if the value is empty or 0, otherwise TRUE.", "%[ssl_fc,iif(https,http)]"),
        new("regsub(REGEX,TEXT[,FLAGS])", "Replaces the first match, or all with g; i ignores case.", "%[host,regsub(^www[.],,i)]"),
        new("if_found", "Skips the later converters if the value is missing.", "%[hdr(X-Team),if_found,map(/etc/haactors/sites.map,www)]"),
        new("map(FILE[,DEFAULT])", "Looks up the value in a file of keys and values.", "%[host,map(/etc/haactors/sites.map,www)]"),
        new("map_beg(FILE[,DEFAULT])", "Like map, but the longest matching prefix wins.", "%[path,map_beg(/etc/haactors/sites.map)]"),
        new("map_end(FILE[,DEFAULT])", "Like map, but the first matching suffix wins.", "%[host,map_end(/etc/haactors/sites.map)]"),
        new("ip", "Yields a single address without its port or brackets.", "%[hdr(X-Forwarded-For),ip]"),
        new("ipv4", "Yields the IPv4 address that the value starts with.", "%[fhdr(X-Forwarded-For),ipv4]"),
        new("ipv6", "Yields the value if it is an IPv6 address.", "%[hdr(X-Real-IP),ipv6]"),
        new("ipmask(MASK4[,MASK6])", "Reduces the result of ipv4 or ipv6 to its network.", "%[src,ipmask(24,48)]"),
        new("url_dec[(1)]", "Decodes percent escapes, and plus signs in the query or, with 1, anywhere.", "%[url_param(q),url_dec(1)]"),
    ];

    internal static ImmutableArray<Variable> VariableTable { get; } =
    [
        new(TemplatePart.Source, "src", "The client's address.", "%[src]"),
        new(TemplatePart.SourcePort, "src_port", "The client's port.", "%[src_port]"),
        new(TemplatePart.Destination, "dst", "The address that the client connected to.", "%[dst]"),
        new(TemplatePart.DestinationPort, "dst_port", "The port that the client connected to.", "%[dst_port]"),
        new(TemplatePart.Tls, "ssl_fc", "1 if the client uses TLS, otherwise 0.", "%[ssl_fc]"),
        new(TemplatePart.ServerName, "ssl_fc_sni", "The server name of the client's TLS handshake.", "%[ssl_fc_sni]"),
        new(TemplatePart.TlsProtocol, "ssl_fc_protocol", "The client's TLS version, such as TLSv1.3.", "%[ssl_fc_protocol]"),
        new(TemplatePart.TlsCipher, "ssl_fc_cipher", "The OpenSSL name of the client's TLS cipher.", "%[ssl_fc_cipher]"),
        new(
            TemplatePart.ClientSubject,
            "ssl_c_s_dn[(ATTRIBUTE[,POSITION])]",
            "The subject of the client's certificate, or one of its attributes.",
            "%[ssl_c_s_dn(CN)]"),
        new(TemplatePart.Method, "method", "The request's method.", "%[method]"),
        new(TemplatePart.Path, "path", "The request's path without the query.", "%[path]"),
        new(TemplatePart.Query, "query", "The request's query with its question mark.", "%[query]"),
        new(TemplatePart.Uri, "uri", "The request's path and query.", "%[uri]"),
        new(TemplatePart.Host, "host", "The request's host, with the port if the client sent one.", "%[host]"),
        new(TemplatePart.Header, "hdr(NAME)", "The last comma-separated value of a header.", "%[hdr(X-Forwarded-For)]"),
        new(TemplatePart.FullHeader, "fhdr(NAME)", "The last header of this name, not split at commas.", "%[fhdr(Accept)]"),
        new(TemplatePart.Cookie, "cookie(NAME)", "The first request cookie of this name.", "%[cookie(session)]"),
        new(TemplatePart.Parameter, "url_param(NAME)", "The first query parameter of this name, not decoded.", "%[url_param(id)]"),
        new(TemplatePart.Variable, "var(NAME)", "The value that set-var has stored.", "%[var(txn.site)]"),
        new(TemplatePart.Constant, "str(TEXT)", "A fixed text, as the key of a map.", "%[str(active),map(/etc/haactors/sites.map)]"),
        new(TemplatePart.User, "auth_user", "The user that an earlier basic-auth rule has verified.", "%[auth_user]"),
        new(TemplatePart.RequestId, "unique_id", "The request's ID, a random UUID.", "%[unique_id]"),
        new(TemplatePart.Uuid, "uuid", "A random UUID that differs for each request and each placeholder.", "%[uuid]"),
        new(TemplatePart.Frontend, "fe_name", "The frontend's name.", "%[fe_name]"),
        new(TemplatePart.Backend, "be_name", "The backend's name, in a backend's rules and in response-rules.", "%[be_name]"),
        new(TemplatePart.Server, "srv_name", "The name of the server that responded, in response-rules.", "%[srv_name]"),
    ];

    internal sealed record Variable(TemplatePart Part, string Syntax, string Description, string Example)
        : SyntaxEntry(Syntax, Description, Example);
}
