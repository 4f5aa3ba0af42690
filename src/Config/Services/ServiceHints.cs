using HaActors.Config.Syntax;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Config.Services;

/// <summary>Leads from other ways of writing a TCP or UDP service to the right one.</summary>
internal static class ServiceHints
{
    private const string TlsExample = "ha.services.api { listen = 6443, to = [\"10.0.0.21\"], health = \"/readyz\" }";

    /// <summary>Returns an addition to the error about an address that is written as a URL, or empty.</summary>
    public static string FindForUrl(string path, string value) => (path.Split('.'), value.Split("://")) switch
    {
        (["ha", "services", ..], [var scheme, _]) => FindForUnknownProtocol(scheme),
        (["ha", "sites", ..], ["h2c" or "grpc", _]) => "; for gRPC or HTTP/2 without TLS, leave out the scheme and add backend.proto = h2",
        (["ha", "sites", ..], ["h2" or "grpcs", _]) => "; for gRPC or HTTP/2 with TLS, use https:// and add backend.proto = h2",
        (["ha", "backends", ..], ["h2c" or "grpc", _]) => "; for gRPC or HTTP/2 without TLS, leave out the scheme and add proto = h2",
        (["ha", "sites" or "frontends" or "backends", ..], [not ("http" or "https") and var scheme, _]) => FindForProtocol(scheme),
        _ => "",
    };

    /// <summary>Returns an addition to the error about a protocol or a URL in a service.</summary>
    public static string FindForUnknownProtocol(string name) => name switch
    {
        "http" => "; for HTTP, write ha.sites.\"www.example.com\".to = \"10.0.0.21:8080\"",
        "https" or "tls" or "kubernetes" or "k8s" => $"; to pass TLS through, write {TlsExample}; to end it, use ha.sites",
        _ when FindForProtocol(name) is { Length: > 0 } hint => hint,
        _ => $"; any other protocol over TCP needs only its port, as in {ForeignKeys.TcpExample}",
    };

    public static IEnumerable<string> FindWarnings(NodeConfiguration settings)
    {
        var backends = settings.Backends.ToLookup(backend => backend.Name);
        foreach (var site in settings.Sites)
        {
            var ports = site.Backends.SelectMany(name => backends[name]).SelectMany(PortsOf).Prepend(site.Port);
            if (ports.Select(ServiceProtocol.FindByPort).FirstOrDefault(found => found is not null) is { } protocol)
            {
                yield return $"site {site.Name} uses HTTP on port {protocol.Port}, which belongs to {protocol.Name}; "
                    + $"for that, write {FormatExample(protocol)}";
            }
        }

        foreach (var service in settings.Frontends.Where(frontend => frontend.ServiceProtocol is not null))
        {
            var probed = backends[service.Backend].Where(backend => backend.Check is { Probe: TcpProbeSettings, Port: 0 });
            if (probed.SelectMany(PortsOf).Any(port => ServiceProtocol.FindByPort(port)?.Name == "mysql"))
                yield return $"ha.services.{service.Name}: MySQL blocks a host whose checks only connect; set protocol = mysql";
        }

        foreach (var warning in UdpWarnings.Find(settings))
            yield return warning;
    }

    private static string FindForProtocol(string name) => name switch
    {
        "udp" => $"; for UDP, write {ForeignKeys.UdpExample}",
        "tcp" or "ssh" => $"; for TCP, write {ForeignKeys.TcpExample}",
        _ => ServiceProtocol.Find(name) is { } protocol ? $"; for {protocol.Name}, write {FormatExample(protocol)}" : "",
    };

    private static IEnumerable<int> PortsOf(BackendSettings backend) =>
        backend.Servers.Select(server => server.Port).Append((backend.Discovery as NodeDiscovery)?.Port ?? 0);

    private static string FormatExample(ServiceProtocol protocol) =>
        $"ha.services.{protocol.Name} {{ protocol = {protocol.Name}, to = [\"10.0.0.21\"] }}";
}
