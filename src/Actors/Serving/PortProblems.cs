using System.Net;
using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Net.Status;

namespace HaActors.Actors.Serving;

/// <summary>
/// Warns of listeners whose clients fail although the servers pass their checks: a further TCP port of <c>keep-port</c> that a server
/// refuses, and an address family of mode kernel that no server has. Times are in seconds.
/// </summary>
internal sealed class PortProblems(IProbeFactory probes, TimeProvider time)
{
    private const int IntervalSeconds = 10, RetrySeconds = 2, FailuresToFall = 2, MaxNames = 3;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);
    private static readonly CheckSettings Connect = new(new TcpProbeSettings(), Timeout, Timeout, Timeout, Timeout, 1, 1);

    private Dictionary<string, (ProbeRun Run, int Failures)> _ports = [];

    /// <param name="health">This node's backends, by name.</param>
    public void Update(
        NodeConfiguration settings, IReadOnlyDictionary<string, HealthMessages.BackendChanged> health, NodeProblems problems, long now)
    {
        var map = ServiceMap.Of(settings);
        var known = _ports;
        _ports = [];
        Dictionary<string, string> texts = [];
        foreach (var frontend in settings.Frontends.Where(each => each is { Http: null, Disabled: false }))
        {
            var dead = ListFurtherPorts(frontend, map, health).Where(IsDead).Select(server => server.Address).ToList();
            if (dead.Count > 0)
            {
                texts[frontend.Name] = $"clients of {frontend.Name} fail, because nothing accepts connections at "
                    + $"{NameList.Format(dead, MaxNames)}. Start that daemon or drain its host; this port has no failover.";
            }
            else if (FindMissingFamily(frontend, map) is { } family)
            {
                texts[frontend.Name] = $"{frontend.Name} refuses its {family} clients, because no server has an {family} address and "
                    + "mode kernel cannot translate. Add such an address, or remove that listener.";
            }
        }

        problems.Clear(ProblemKind.UnservedListener, frontend => !texts.ContainsKey(frontend));
        foreach (var (frontend, text) in texts)
            problems.Raise(ProblemKind.UnservedListener, frontend, text);

        bool IsDead(ServerSettings server)
        {
            if (!_ports.TryGetValue(server.Address, out var port))
                _ports[server.Address] = port = Continue(known.GetValueOrDefault(server.Address), server, now);
            return port.Failures >= FailuresToFall;
        }
    }

    private static IEnumerable<ServerSettings> ListFurtherPorts(
        FrontendSettings frontend, ServiceMap map, IReadOnlyDictionary<string, HealthMessages.BackendChanged> health) =>
        from backend in frontend.ServedBackends().Distinct().Select(map.FindBackend)
        where backend is { Balancing.KeepsPort: true }
        from server in RequestMonitor.SelectServers(map, health.GetValueOrDefault(backend.Name), ServerCondition.Usable)
        where backend.IsChecked(server)
        from port in frontend.SinglePorts.Except([backend.CheckOf(server)?.TargetOf(server).Port ?? server.Port])
        select server with { Port = port, SendProxy = ProxyHeader.None };

    private static string? FindMissingFamily(FrontendSettings frontend, ServiceMap map)
    {
        if (frontend.Kernel is null || map.FindBackend(frontend.Backend) is not { Servers.IsEmpty: false } backend)
            return null;
        var served = backend.Servers.Select(each => IPAddress.TryParse(each.Host, out var address) ? address : null).ToList();
        var families = served.Select(address => address?.AddressFamily).ToHashSet();
        var unserved = frontend.Binds.Concat(frontend.Kernel.UdpBinds).FirstOrDefault(bind => !families.Contains(bind.AddressFamily));
        if (unserved is null || families.Contains(null))
            return null;
        return unserved.AddressFamily == IPAddress.Any.AddressFamily ? "IPv4" : "IPv6";
    }

    // A result is counted when the next probe starts. The node's own lack of sockets says nothing about the server.
    private (ProbeRun Run, int Failures) Continue((ProbeRun? Run, int Failures) last, ServerSettings server, long now)
    {
        var failures = last.Run?.Outcome is { Ok: true } ? 0 : last.Failures;
        var hasFailed = last.Run?.Outcome is { Ok: false, Code: not ProbeCode.SOCKERR };
        var interval = hasFailed && failures < FailuresToFall ? RetrySeconds : IntervalSeconds;
        return last.Run is { } run && (run.Outcome is null || now - run.StartedAt < interval)
            ? (run, failures)
            : (new(probes.Create("", Connect, server), now, time), Math.Min(failures + (hasFailed ? 1 : 0), FailuresToFall));
    }
}
