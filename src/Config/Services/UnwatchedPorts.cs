using HaActors.Config.Sites;
using HaActors.Config.Syntax;
using HaActors.Config.Values;
using HaActors.Net.Model;

namespace HaActors.Config.Services;

/// <summary>
/// Finds the further single TCP ports of <c>keep-port</c>. Unlike those of a range, they usually belong to another daemon, whose failure
/// causes no failover.
/// </summary>
/// <param name="written">The configuration with its services.</param>
/// <param name="expanded">The same with their frontends and backends.</param>
internal sealed class UnwatchedPorts(NodeConfiguration settings, ConfigObject written, ConfigObject expanded)
{
    // An advised service must admit the same clients and talk to its servers in the same way.
    private static readonly string[] CopiedKeys = ["allow", "deny", "proxy-protocol", "timeout", "certificate", "key", "acme", "backend"];

    private static readonly string[] ServerKeys = ["to", "backup"];

    public IEnumerable<string> FindWarnings() =>
        from backend in settings.Backends
        where backend.Balancing.KeepsPort
        from frontend in settings.Frontends
        where !frontend.Disabled && frontend.Serves(backend.Name)
        let ports = ListUnwatched(frontend, backend)
        where ports.Count > 0
        let path = $"ha.{(frontend.ServiceProtocol is null ? "frontends" : "services")}.{frontend.Name}"
        select $"{path}: keep-port does not watch port {string.Join(", ", ports)}. If a server refuses such a port, its clients fail "
            + $"with only a warning. Unless all ports must reach one server, as with FTP or TURN, {Advise(frontend, backend, ports)}";

    /// <summary>Returns 0 for a range.</summary>
    private static int PortOf(string bind) => Endpoints.TryParseNumber(bind.Split(':')[^1], 1, 65535, out var port) ? port : 0;

    private static string FormatList(IEnumerable<string> items) =>
        $"[{string.Join(", ", items.Select(item => item.All(char.IsAsciiDigit) ? item : $"\"{item}\""))}]";

    private static string RemovePort(ConfigScalar server)
    {
        var address = server.Text.Split(' ')[0];
        return ServerPorts.LacksPort(server) ? server.Text : address[..address.LastIndexOf(':')] + server.Text[address.Length..];
    }

    private static string FormatService(FrontendSettings frontend, ConfigObject service, int port)
    {
        List<string> keys = frontend.Kernel is null ? [] : ["protocol = tcp-udp"];
        keys.Add($"listen = {FormatList(SiteEntries.TextsOf(service.Find("listen")).Where(bind => PortOf(bind) == port))}");
        keys.AddRange(
            from key in ServerKeys
            where service.Find(key) is not null
            select $"{key} = {FormatList(SiteEntries.ItemsOf(service.Find(key)).OfType<ConfigScalar>().Select(RemovePort))}");
        if (service.Find("to-nodes") is not null)
            keys.Add($"to-nodes = {port}");
        // With one port, this key only keeps each client on its server.
        keys.Add("keep-port = on");
        keys.AddRange(CopiedKeys.Where(key => service.Find(key) is not null).Select(key => $"{key} = ${{{service.Path}.{key}}}"));
        return $"ha.services.{frontend.Name}-{port} {{ {string.Join(", ", keys)} }}";
    }

    private List<int> ListUnwatched(FrontendSettings frontend, BackendSettings backend)
    {
        var binds = SiteEntries.TextsOf(expanded.Find(["ha", "frontends", frontend.Name, "bind"]));
        var single = binds.Where(bind => Endpoints.ParseBinds(bind).Length == 1).Select(PortOf).Where(port => port > 0).ToList();
        var watched = backend.Servers.Select(server => server.Port).Append(backend.Check?.Port ?? 0);
        if (backend.Discovery is not null)
            watched = watched.Append((backend.Discovery as NodeDiscovery)?.Port ?? single.FirstOrDefault());
        return [.. single.Except(watched)];
    }

    private string Advise(FrontendSettings frontend, BackendSettings backend, List<int> ports)
    {
        if (written.Find(["ha", "services", frontend.Name]) is not ConfigObject service)
            return $"move each to a copy of this frontend and of backend {backend.Name}, with servers such as \"HOST:{ports[0]}\".";

        // A generated line would lose these settings, or apply them to the wrong port.
        var custom = written.Find(["ha", "frontends", frontend.Name]) ?? written.Find(["ha", "backends", backend.Name])
            ?? service.Find(["backend", "check"]) ?? service.Find(["backend", "servers"]) ?? service.Find(["backend", "discovery"]);
        if (custom is not null || backend.Check?.Probe.Role is not null)
            return $"move each to a copy of this service with all its settings, as with listen = {ports[0]}, and adapt the check.";
        var kept = SiteEntries.TextsOf(service.Find("listen")).Where(bind => !ports.Contains(PortOf(bind)));
        return $"set listen = {FormatList(kept)} and add:" + string.Concat(ports.Select(x => $"\n  {FormatService(frontend, service, x)}"));
    }
}
