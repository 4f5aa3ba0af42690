using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Model;
using HaActors.Net.Status;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Actors.Serving;

/// <summary>
/// Shows operators the failing servers that <c>server-failover</c> hides from clients. There is one problem per address, however many
/// sites use it. The worker's suspicion lapses without requests, but the problem ends only on evidence. One per process.
/// </summary>
public sealed class SuspectServers(TimeProvider time)
{
    private const int MaxNames = 3;

    // Most suspicions end sooner, with a restart of the server.
    private const int SecondsBeforeProbe = 10;

    private readonly long _started = time.GetTimestamp();
    private Dictionary<(string Backend, string Server), Suspect> _suspects = [];

    /// <summary>Raises and clears the problems, and returns an event for each address that has become or ceased to be a suspect.</summary>
    /// <param name="health">This node's backends, by name.</param>
    public List<EventMessages.SuspicionChanged> Update(
        NodeConfiguration settings,
        DataPlaneCounters counters,
        IReadOnlyDictionary<string, HealthMessages.BackendChanged> health,
        NodeProblems problems)
    {
        if (_suspects.Count == 0 && counters.Servers.All(server => server.Suspicion is null))
            return [];
        var before = ReadProblems(problems);
        var map = ServiceMap.Of(settings);
        var now = (long)Math.Round(time.GetElapsedTime(_started).TotalSeconds);
        _suspects = counters.Servers.Select(read => Follow(read, map, now)).OfType<Suspect>()
            .Where(suspect => suspect.Read.Suspicion is not null || (!suspect.HasRecovered && IsUsable(suspect.Read, health)))
            .ToDictionary(suspect => (suspect.Read.Backend, suspect.Read.Server));
        var suspects = _suspects.Values.ToLookup(suspect => suspect.Server.Address);
        problems.Clear(ProblemKind.SuspectServer, address => !suspects.Contains(address));
        foreach (var suspect in suspects)
            problems.Raise(ProblemKind.SuspectServer, suspect.Key, Describe(suspect.Key, [.. suspect], map));

        var after = ReadProblems(problems);
        return
        [
            .. after.Where(each => !before.ContainsKey(each.Key))
                .Select(each => new EventMessages.SuspicionChanged(each.Key, each.Value, IsSuspect: true)),
            .. before.Keys.Where(address => !after.ContainsKey(address))
                .Select(address => new EventMessages.SuspicionChanged(address, DescribeEnd(address, counters, map), IsSuspect: false)),
        ];
    }

    /// <summary>After a move of the VIP, only another node can see a suspect succeed.</summary>
    /// <param name="countSuccesses">Takes a backend and a server. See <see cref="Suspect.SetPeerSuccesses"/>.</param>
    public void OnPeerTraffic(Func<string, string, long> countSuccesses)
    {
        foreach (var ((backend, server), suspect) in _suspects)
            suspect.SetPeerSuccesses(countSuccesses(backend, server));
    }

    internal IEnumerable<DueProbe> ListDueProbes(ServiceMap map, long now) =>
        from suspect in _suspects.Values
        where now - suspect.Since >= SecondsBeforeProbe && suspect.WantsProbe(now)
        where map.FrontendsOf(suspect.Read.Backend).Any(frontend => frontend.Http is not null)
        select new DueProbe(suspect.Probes, map.FindBackend(suspect.Read.Backend)!, [suspect.Server]);

    private static bool IsUsable(ServerCounters read, IReadOnlyDictionary<string, HealthMessages.BackendChanged> health) =>
        health.TryGetValue(read.Backend, out var backend)
        && backend.Servers.Any(server => server.Server == read.Server && server.Condition == ServerCondition.Usable);

    private Suspect? Follow(ServerCounters read, ServiceMap map, long now)
    {
        var suspect = _suspects.GetValueOrDefault((read.Backend, read.Server));
        if ((suspect is null && read.Suspicion is null) || map.FindServer(read.Backend, read.Server) is not { } server)
            return null;
        if (suspect?.Server.Address != server.Address)
            suspect = new Suspect(server, read, now);
        suspect.Add(read, now);
        return suspect;
    }

    private static Dictionary<string, string> ReadProblems(NodeProblems problems) => problems.Current
        .Where(problem => problem.Kind == ProblemKind.SuspectServer).ToDictionary(problem => problem.Subject, problem => problem.Text);

    private static string Describe(string address, List<Suspect> suspects, ServiceMap map)
    {
        var uses = suspects.ConvertAll(suspect => suspect.Read);
        var names = uses.Select(use => map.IsKnownByAddress(new(use.Backend, use.Server))
            ? map.TitleOf(use.Backend)
            : $"{use.Backend}/{use.Server}").Distinct().ToList();
        var more = names.Count > MaxNames ? $" and {names.Count - MaxNames} more" : "";
        var evidence = suspects[0].Fault switch
        {
            ServerFault.Unreachable when suspects[0].Probes.Failure is { } failure => $"cannot be reached ({failure})",
            ServerFault.Unreachable => "does not complete connections or their TLS handshakes",
            ServerFault.Unresponsive => "responds neither to requests nor to probes",
            ServerFault.Errors when uses[0].FailsWrites => "fails writes that other servers handle",
            ServerFault.Errors => "fails requests that other servers handle",
            _ => "is late with requests that other servers handle in time",
        };
        var unproven = uses[0].FailsWrites ? "has handled no write since" : "has not succeeded since";
        var treatment = uses.Exists(use => use.Suspicion is not null) ? "is chosen last" : unproven;
        return $"Server {address} ({string.Join(", ", names.Take(MaxNames))}{more}) is a suspect and {treatment}: it {evidence}. "
            + $"Requests saved so far: {uses.Sum(use => use.Saved)}. Check the server.";
    }

    private static string DescribeEnd(string address, DataPlaneCounters counters, ServiceMap map)
    {
        var saved = counters.Servers.Where(read => read.Saved > 0 && map.FindServer(read.Backend, read.Server)?.Address == address);
        return $"Server {address} is no longer a suspect; its check alone decides again. "
            + $"Requests saved so far: {saved.Sum(read => read.Saved)}.";
    }
}
