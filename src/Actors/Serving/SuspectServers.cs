using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Model;
using HaActors.Net.Status;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Actors.Serving;

/// <summary>
/// Shows operators the failing servers that <c>server-failover</c> hides from clients. There is one problem per address, however many
/// sites use it. The problems are the only state, so a reload repeats no event.
/// </summary>
public static class SuspectServers
{
    private const int MaxNames = 3;

    /// <summary>Raises and clears the problems, and returns an event for each address that has become or ceased to be a suspect.</summary>
    public static List<EventMessages.SuspicionChanged> Update(NodeConfiguration settings, DataPlaneCounters counters, NodeProblems problems)
    {
        var before = ReadProblems(problems);
        var suspected = counters.Servers.Where(server => server.Suspicion is not null).ToList();
        if (suspected.Count == 0 && before.Count == 0)
            return [];

        var map = ServiceMap.Of(settings);
        var suspects = suspected.Select(read => (Read: read, map.FindServer(read.Backend, read.Server)?.Address))
            .Where(each => each.Address is not null).ToLookup(each => each.Address!, each => each.Read);
        problems.Clear(ServiceProblems.SuspectServer, address => !suspects.Contains(address));
        foreach (var suspect in suspects)
            problems.Raise(ServiceProblems.SuspectServer, suspect.Key, Describe(suspect.Key, [.. suspect], map));

        var after = ReadProblems(problems);
        return
        [
            .. after.Where(each => !before.ContainsKey(each.Key))
                .Select(each => new EventMessages.SuspicionChanged(each.Key, each.Value, IsSuspect: true)),
            .. before.Keys.Where(address => !after.ContainsKey(address))
                .Select(address => new EventMessages.SuspicionChanged(address, DescribeEnd(address, counters, map), IsSuspect: false)),
        ];
    }

    private static Dictionary<string, string> ReadProblems(NodeProblems problems) => problems.Current
        .Where(problem => problem.Kind == ServiceProblems.SuspectServer).ToDictionary(problem => problem.Subject, problem => problem.Text);

    private static string Describe(string address, List<ServerCounters> uses, ServiceMap map)
    {
        var names = uses.Select(use => map.IsKnownByAddress(new(use.Backend, use.Server))
            ? map.TitleOf(use.Backend)
            : $"{use.Backend}/{use.Server}").Distinct().ToList();
        var more = names.Count > MaxNames ? $" and {names.Count - MaxNames} more" : "";
        var evidence = uses[0].Suspicion switch
        {
            ServerFault.Unreachable => "refuses connections or does not complete them in time",
            ServerFault.Unresponsive => "responds neither to requests nor to probes",
            ServerFault.Errors => "fails requests that other servers handle",
            _ => "is late with requests that other servers handle in time",
        };
        return $"Server {address} ({string.Join(", ", names.Take(MaxNames))}{more}) is a suspect and is chosen last: it {evidence}. "
            + $"Requests saved so far: {uses.Sum(use => use.Saved)}. Check the server.";
    }

    private static string DescribeEnd(string address, DataPlaneCounters counters, ServiceMap map)
    {
        var saved = counters.Servers.Where(read => read.Saved > 0 && map.FindServer(read.Backend, read.Server)?.Address == address);
        return $"Server {address} is no longer a suspect; its check alone decides again. "
            + $"Requests saved so far: {saved.Sum(read => read.Saved)}.";
    }
}
