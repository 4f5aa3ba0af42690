using System.Net;
using HaActors.Net.Model;

namespace HaActors.Config;

/// <summary>The addresses, frontends, ports and host names at which a change of the configuration stops serving clients.</summary>
/// <param name="Guarded">Addresses and frontends. <c>config apply</c> removes them only with the operator's consent.</param>
/// <param name="Noted">Ports and sites. <c>config apply</c> asks on a terminal, and only warns a script.</param>
internal sealed record RemovedServices(IReadOnlyList<string> Guarded, IReadOnlyList<string> Noted)
{
    public IReadOnlyList<string> All => [.. Guarded, .. Noted];

    public static RemovedServices Between(NodeConfiguration current, NodeConfiguration next)
    {
        var remaining = next.Frontends.SelectMany(PortsOf).ToList();
        var closed = current.Frontends.SelectMany(PortsOf).Where(port => !remaining.Exists(other => other.Covers(port)));
        var ranges = closed.GroupBy(port => port.Protocol, port => port.Bind)
            .SelectMany(binds => binds.FormatRanges(), (binds, range) => $"{binds.Key} port {range}");
        return new RemovedServices(
            [.. NamesOf(current).Except(NamesOf(next))],
            [.. ranges, .. HostsOf(current).Except(HostsOf(next))]);
    }

    private static IEnumerable<string> NamesOf(NodeConfiguration settings) =>
        settings.Vips.SelectMany(vip => vip.Addresses, (_, prefix) => $"address {prefix.Address}")
            .Concat(settings.Frontends.Select(frontend => $"frontend {frontend.Name}"));

    private static IEnumerable<string> HostsOf(NodeConfiguration settings) =>
        settings.Sites.SelectMany(site => site.Hosts, (_, host) => $"site {host}");

    private static IEnumerable<Port> PortsOf(FrontendSettings frontend) =>
        frontend.Binds.Select(bind => new Port("TCP", bind)).Concat((frontend.Kernel?.UdpBinds ?? []).Select(udp => new Port("UDP", udp)));

    private sealed record Port(string Protocol, IPEndPoint Bind)
    {
        public bool Covers(Port other) => Protocol == other.Protocol && Bind.Covers(other.Bind);
    }
}
