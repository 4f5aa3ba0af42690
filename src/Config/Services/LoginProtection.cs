using System.Collections.Immutable;
using System.Net;
using HaActors.Config.Syntax;
using HaActors.Net.Model;

namespace HaActors.Config.Services;

/// <summary>Refuses a login whose password would reach the servers in clear, and warns if they do not learn about the client.</summary>
internal static class LoginProtection
{
    public static void Check(NodeConfiguration settings, ConfigObject root, ConfigReadContext reading)
    {
        foreach (var frontend in settings.Frontends.Where(each => each is { Disabled: false, Login.Protocol: not LoginProtocol.Lmtp }))
        {
            if (settings.Backends.FirstOrDefault(each => each.Name == frontend.Backend) is not { } backend)
                continue;
            var path = $"ha.{(frontend.ServiceProtocol is null ? "frontends" : "services")}.{frontend.Name}";
            var servers = backend.Discovery is null ? backend.Servers : backend.Servers.Add(backend.ServerDefaults);
            if (FindHeaderWarning(frontend, backend, servers) is { } warning)
                reading.Warnings.Add($"{path}: {warning}");

            var exposed = frontend.Login!.TrustsNetwork ? [] : servers.Where(server => !IsOnThisMachine(server.Host)).ToList();
            var tls = frontend.ServiceProtocol is null ? $"ha.backends.{backend.Name}.tls" : $"{path}.backend.tls";
            if (exposed.Exists(server => !UsesTls(backend, server)))
            {
                var rule = $"passwords would cross the network to the servers in clear. Write {tls} {{ enabled = on, sni = NAME }} and use "
                    + $"their TLS port, or {path}.login.trusted-network = on if only trusted hosts can read that network";
                reading.FailUndecided(path, null, rule, root.Find(["ha", "frontends", frontend.Name])?.Source ?? "");
            }
            else if (exposed.Count > 0 && !backend.Tls!.Verify)
            {
                reading.Warnings.Add($"{path}: passwords cross the network to the servers without verified TLS. Set {tls}.verify = "
                    + "required, or login.trusted-network = on if only trusted hosts can read that network.");
            }
        }
    }

    private static string? FindHeaderWarning(FrontendSettings frontend, BackendSettings backend, ImmutableArray<ServerSettings> servers)
    {
        if (servers.Any(server => server.SendProxy == ProxyHeader.None))
        {
            var setting = frontend.ServiceProtocol is null ? "send-proxy = v2-ssl" : "proxy-protocol = on";
            return "without the PROXY header, the servers do not learn the client's address and TLS. They may refuse all passwords, "
                + $"or delay all users after one wrong password. Set {setting}.";
        }

        var omitsTls = servers.Any(server => server.SendProxy is ProxyHeader.Version1 or ProxyHeader.Version2 && !UsesTls(backend, server));
        return frontend.Tls is not null && omitsTls
            ? "this PROXY header does not report the client's TLS, so the servers may refuse all passwords. Set send-proxy = v2-ssl."
            : null;
    }

    private static bool UsesTls(BackendSettings backend, ServerSettings server) => backend.Tls is not null && !server.SkipsTls;

    private static bool IsOnThisMachine(string host) =>
        host is "localhost" or ['/', ..] || (IPAddress.TryParse(host, out var address) && IPAddress.IsLoopback(address));
}
