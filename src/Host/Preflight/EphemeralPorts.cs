using HaActors.Config.Values;
using HaActors.Net.Model;

namespace HaActors.Host.Preflight;

/// <summary>Finds the ranges of listeners from which Linux also takes the ports of outgoing connections.</summary>
internal static class EphemeralPorts
{
    // With fewer ports, a collision is too rare for a note.
    private const int MinPorts = 10;

    public static IEnumerable<string> FindWarnings(NodeConfiguration settings)
    {
        try
        {
            return FindWarnings(settings, Read("ip_local_port_range"), Read("ip_local_reserved_ports"));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Some containers hide these files.
            return [];
        }

        static string Read(string name) => File.ReadAllText($"/proc/sys/net/ipv4/{name}").Trim();
    }

    /// <param name="range">The value of <c>ip_local_port_range</c>.</param>
    /// <param name="reserved">The value of <c>ip_local_reserved_ports</c>, which the advice keeps.</param>
    public static IEnumerable<string> FindWarnings(NodeConfiguration settings, string range, string reserved)
    {
        var ephemeral = ParseRange(range);
        var kept = reserved.Split(',', StringSplitOptions.RemoveEmptyEntries);
        var safe = Array.ConvertAll(kept, ParseRange);
        var ports = settings.Frontends.Where(frontend => frontend.Kernel is null).SelectMany(frontend => frontend.Binds)
            .Select(bind => bind.Port).Where(port => ephemeral.Contains(port) && !safe.Any(each => each.Contains(port)));
        var runs = ports.Distinct().Order().Index().GroupBy(each => each.Item - each.Index, each => each.Item)
            .Where(run => run.Count() >= MinPorts).Select(run => $"{run.First()}-{run.Last()}").ToList();
        if (runs.Count == 0)
            yield break;
        yield return $"Linux also uses the ports {string.Join(", ", runs)} for outgoing connections, and one such connection keeps the "
            + $"node from starting. Set on each node: net.ipv4.ip_local_reserved_ports = {string.Join(',', kept.Concat(runs))}";
    }

    private static PortRange ParseRange(string text)
    {
        var ends = Array.ConvertAll(text.Split('-', '\t', ' '), end => Endpoints.TryParseNumber(end, 0, 65535, out var port) ? port : 0);
        return new(ends[0], ends[^1]);
    }

    private readonly record struct PortRange(int First, int Last)
    {
        public bool Contains(int port) => port >= First && port <= Last;
    }
}
