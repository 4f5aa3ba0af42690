using System.Net;
using HaActors.Net.Model;

namespace HaActors.Config.Services;

/// <summary>Warns if the servers behind a login get the password unprotected, or do not learn about the client.</summary>
internal static class LoginWarnings
{
    public static IEnumerable<string> Find(NodeConfiguration settings) =>
        from frontend in settings.Frontends
        where frontend.Login is not null
        from backend in settings.Backends
        where backend.Name == frontend.Backend
        from warning in Find(frontend, backend)
        select $"ha.{(frontend.ServiceProtocol is null ? "frontends" : "services")}.{frontend.Name}: {warning}";

    private static IEnumerable<string> Find(FrontendSettings frontend, BackendSettings backend)
    {
        var servers = backend.Discovery is null ? backend.Servers : backend.Servers.Add(backend.ServerDefaults);
        var setting = frontend.ServiceProtocol is null ? "send-proxy = v2-ssl" : "proxy-protocol = on";
        if (servers.Any(server => server.SendProxy == ProxyHeader.None))
        {
            yield return "without the PROXY header, the servers do not learn the client's address and TLS. They may refuse all passwords, "
                + $"or delay all users after one wrong password. Set {setting}.";
        }
        else if (frontend.Tls is not null && servers.Any(OmitsClientTls))
        {
            yield return "this PROXY header does not report the client's TLS, so the servers may refuse all passwords. "
                + "Set send-proxy = v2-ssl.";
        }

        if (!frontend.Login!.TrustsNetwork && servers.Any(server => !IsProtected(server)))
        {
            yield return "passwords cross the network to the servers without verified TLS. Set tls.enabled = on in the backend, with "
                + "verify = required, or login.trusted-network = on if only trusted hosts can read that network.";
        }

        bool UsesTls(ServerSettings server) => backend.Tls is not null && !server.SkipsTls;

        bool OmitsClientTls(ServerSettings server) => server.SendProxy is ProxyHeader.Version1 or ProxyHeader.Version2 && !UsesTls(server);

        bool IsProtected(ServerSettings server) => (UsesTls(server) && backend.Tls!.Verify) || IsOnThisMachine(server.Host);
    }

    private static bool IsOnThisMachine(string host) =>
        host is "localhost" or ['/', ..] || (IPAddress.TryParse(host, out var address) && IPAddress.IsLoopback(address));
}
