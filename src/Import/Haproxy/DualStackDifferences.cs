using System.Text.RegularExpressions;
using HaActors.Import.Haproxy.Syntax;

namespace HaActors.Import.Haproxy;

/// <summary>
/// Reports IPv6 binds that also accept IPv4, if the client's address is passed on. HAProxy sees IPv4 clients of such a bind as IPv4-mapped
/// addresses (RFC 4291 section 2.5.5.2), whereas a node accepts them on a separate IPv4 socket.
/// </summary>
internal static partial class DualStackDifferences
{
    public static void Report(HaproxySection frontend, ProxyRoutes routes, ImportWarnings warnings)
    {
        foreach (var bind in frontend.Binds.Where(line => !line.Words.Contains("v6only") && WildcardPattern().IsMatch(line[1])))
        {
            var route = routes.BackendsOf(frontend).Prepend(frontend);
            var forwardsHttp = route.Any(section => section.IsHttp && section.HasServers && section.GeneratedFrom is null);
            if (route.Any(section => section.Lines.Any(line => SendsAddress(line, forwardsHttp))))
            {
                warnings.AddChanged(bind, $"bind {bind[1]}", "IPv4 addresses appear as a.b.c.d, not as ::ffff:a.b.c.d, in X-Forwarded-For, "
                    + "other headers and the PROXY protocol. Check the servers' address lists.");
            }
        }
    }

    private static bool SendsAddress(Statement line, bool forwardsHttp) => line.Words switch
    {
        ["option", "forwardfor" or "forwarded", ..] => forwardsHttp,
        ["server" or "default-server" or "server-template", ..] =>
            line.Words.Any(word => word.StartsWith("send-proxy", StringComparison.Ordinal)),
        ["http-request" or "http-response" or "http-after-response" or "tcp-request", ..] =>
            AddressSamplePattern().IsMatch(string.Join(' ', line.Words)),
        _ => false,
    };

    [GeneratedRegex(@"(?:^|,)(?:(?:\w+@)?\[?0?::0?\]?|(?:ipv6|tcp6)@\*?):[0-9-]+(?:,|$)")]
    private static partial Regex WildcardPattern();

    [GeneratedRegex(@"(?:\[|set-var\S* )(?:src|dst)\b|%(?:\{[^}]*\})?[cf]i\b")]
    private static partial Regex AddressSamplePattern();
}
