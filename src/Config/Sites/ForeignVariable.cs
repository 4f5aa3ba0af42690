using System.Globalization;
using System.Text.RegularExpressions;
using HaActors.Proxy.Rules;

namespace HaActors.Config.Sites;

/// <summary>A part of a text that looks like a variable of nginx, Caddy, the rules or the environment.</summary>
/// <param name="Shown">The variable for a message. It has no argument that could be a secret.</param>
/// <param name="Template">The same value in a rule; empty if there is none.</param>
internal sealed partial record ForeignVariable(Range Range, string Shown, string Template)
{
    public const string Scheme = "%[ssl_fc,iif(https,http)]";

    // Only known names count, because passwords, prices and JSON also contain dollar signs and braces.
    private static readonly (string Nginx, string Caddy, string Template)[] Known =
    [
        ("remote_addr proxy_add_x_forwarded_for proxy_protocol_addr", "remote_host remote.host client_ip vars.client_ip", "%[src]"),
        ("", "remote", "%[src]:%[src_port]"),
        ("remote_port", "remote_port remote.port", "%[src_port]"),
        ("remote_user", "user auth.user.id", "%[auth_user]"),
        ("host http_host server_name", "host hostport", "%[host]"),
        ("scheme", "scheme", Scheme),
        ("https", "", "%[ssl_fc,iif(on,off)]"),
        ("server_addr", "local.host", "%[dst]"),
        ("server_port", "port server_port local.port", "%[dst_port]"),
        ("request_uri", "uri orig_uri", "%[uri]"),
        ("uri document_uri", "path uri.path", "%[path]"),
        ("args query_string", "query uri.query", "%[query,field(2,?)]"),
        ("", "?query", "%[query]"),
        ("request_method", "method", "%[method]"),
        ("request_id", "uuid", "%[unique_id]"),
        ("ssl_protocol", "tls_version", "%[ssl_fc_protocol]"),
        ("ssl_cipher", "tls_cipher", "%[ssl_fc_cipher]"),
        ("ssl_server_name", "tls.server_name", "%[ssl_fc_sni]"),
        ("content_type", "", "%[fhdr(Content-Type)]"),
        ("is_args hostname proxy_host proxy_port server_protocol connection_upgrade request request_time request_filename status msec "
            + "time_iso8601 time_local content_length binary_remote_addr realip_remote_addr document_root realpath_root",
            "dir file upstream_hostport", ""),
    ];

    // The prefixes of names, and the variable of rules that takes the rest as its argument.
    private static readonly (string Nginx, string Caddy, string Variable)[] Families =
    [
        ("http_", "header. >", "fhdr"),
        ("cookie_", "cookie.", "cookie"),
        ("arg_", "query. uri.query.", "url_param"),
        ("upstream_ ssl_ sent_http_ geoip_ geoip2_ fastcgi_", "tls_client_ labels. path. re. vars. rp. err. time. system. file.", ""),
    ];

    /// <summary>The name of the environment variable, or null for another kind.</summary>
    public string? EnvironmentName { get; private init; }

    public bool IsOfRules => Shown[0] == '%';

    public static List<ForeignVariable> FindAll(string text) => [.. Pattern().Matches(text).Select(Recognize).OfType<ForeignVariable>()];

    private static ForeignVariable? Recognize(Match match)
    {
        var range = match.Index..(match.Index + match.Length);
        if (match.Value[0] == '%')
            return IsPlainTemplate(match.Value) ? new(range, match.Value, match.Value) : new(range, "%[...]", "%[...]");
        if (match.Groups["caddy"] is { Success: true, Value: var placeholder })
        {
            var name = CaddyPrefix().Replace(placeholder, "");
            var found = Translate(name, isNginx: false);
            return found is null && name == placeholder ? null : new(range, match.Value, found ?? "");
        }

        if (match.Groups["nginx"] is { Success: true, Value: var variable } && Translate(variable, isNginx: true) is { } template)
            return new(range, $"${variable}", template);
        return match.Groups["env"] is { Success: true, Value: var env } ? new(range, $"${{{env}}}", "") { EnvironmentName = env } : null;
    }

    /// <summary>Returns null for an unknown name.</summary>
    private static string? Translate(string name, bool isNginx)
    {
        foreach (var (nginx, caddy, template) in Known)
        {
            if ((isNginx ? nginx : caddy).Split(' ').Contains(name))
                return template;
        }

        foreach (var (nginx, caddy, variable) in Families)
        {
            var prefixes = (isNginx ? nginx : caddy).Split(' ');
            if (prefixes.FirstOrDefault(each => name.StartsWith(each, StringComparison.Ordinal)) is not { } prefix)
                continue;
            var argument = name[prefix.Length..];
            if (prefix == "http_")
                argument = CultureInfo.InvariantCulture.TextInfo.ToTitleCase(argument.Replace('_', '-'));
            return variable.Length == 0 ? "" : $"%[{variable}({argument})]";
        }

        return null;
    }

    private static bool IsPlainTemplate(string text)
    {
        // The arguments of a converter are free text, or a file that parsing would read.
        if (text.Contains(','))
            return text == Scheme;
        try
        {
            TextFormat.Parse(text, hasGroups: false);
            return true;
        }
        catch (FormatException)
        {
            return false;
        }
    }

    [GeneratedRegex(
        """
          %\[ [^\]]{1,200} \]
        | \$\{ \?? (?<env>(?<nginx>[A-Za-z_][\w.-]{0,99})) (?::[^}]{0,200})? \}
        | \{ (?:\$|env\.) (?<env>[A-Za-z_]\w{0,99}) (?::[^}]{0,200})? \}
        | \$ (?<nginx>[a-z]\w{0,99})
        | \{ (?<caddy>[a-z>?][\w.-]{0,99}) \}
        """,
        RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Pattern();

    [GeneratedRegex(@"^http\.(request\.)?(?=.)")]
    private static partial Regex CaddyPrefix();
}
