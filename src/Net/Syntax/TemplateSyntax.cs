using System.Collections.Immutable;

namespace HaActors.Net.Syntax;

/// <summary>The converters in the texts of rules, written as <c>%[VARIABLE,CONVERTER,...]</c>.</summary>
public static class TemplateSyntax
{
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
        new("map_reg(FILE[,DEFAULT])", "Like map, but the first matching expression wins.", "%[path,map_reg(/etc/haactors/sites.map)]"),
        new("map_ip(FILE[,DEFAULT])", "Like map, but the smallest network with the address wins.", "%[src,map_ip(/etc/haactors/nets.map)]"),
        new("ip", "Yields a single address without its port or brackets.", "%[hdr(X-Forwarded-For),ip]"),
        new("ipv4", "Yields the IPv4 address that the value starts with.", "%[fhdr(X-Forwarded-For),ipv4]"),
        new("ipv6", "Yields the value if it is an IPv6 address.", "%[hdr(X-Real-IP),ipv6]"),
        new("ipmask(MASK4[,MASK6])", "Reduces the result of ipv4 or ipv6 to its network.", "%[src,ipmask(24,48)]"),
        new("url_dec[(1)]", "Decodes percent escapes, and plus signs in the query or, with 1, anywhere.", "%[url_param(q),url_dec(1)]"),
    ];
}
