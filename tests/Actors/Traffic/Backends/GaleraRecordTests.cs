using HaActors.Tests.Shared;

namespace HaActors.Actors.Tests.Traffic.Backends;

/// <summary>Records the writer of a pair of nodes, and the sessions that they close, for each <see cref="GaleraSequence"/>.</summary>
[Trait("Tier", "Full")]
public sealed class GaleraRecordTests : GaleraTest
{
    private const string Legend = """
        # After a step, [s2] is a new writer on both nodes, [s2/s1] one on each, and [closes s1] the end of that server's sessions.
        # wait lasts 12 s. Between split and join, only the first node sees the changes. heal makes all servers synced.
        """;

    private readonly string[] _states = Synced.Split(' ');
    private readonly HashSet<(Node Node, string? Server)> _sessions = [];
    private Node[] _pair = [];
    private bool _isSplit;

    private string Writers => string.Join('/', _pair.Select(node => node.Writer.Length == 0 ? "none" : node.Writer).Distinct());

    [Fact]
    public void Writers_equal_the_record() => RuleRecord.Check("galera-writer", Enumerable.Range(0, 44).SelectMany(Run).Prepend(Legend));

    private IEnumerable<string> Run(int seed)
    {
        KeepsBlockedWriter = seed % 3 == 0;
        _pair = [StartNode("h1"), StartNode("h2")];
        Connect(_pair);
        yield return $"seed {seed}{(KeepsBlockedWriter ? ", on-blocked-writer = keep" : "")}";
        foreach (var episode in GaleraSequence.Generate(seed))
            yield return $"  [{Writers}] {string.Join(' ', episode.Select(Observe))}";
        Array.ForEach(_pair, node => Sys.Stop(node.Actor));
    }

    private string Observe(string step)
    {
        var before = Writers;
        _sessions.UnionWith(_pair.Select(node => (node, (string?)node.Writer)));
        Array.ForEach(_pair, node => node.Plane.KillRequests.Clear());
        Execute(step);
        foreach (var node in _isSplit ? _pair[..1] : _pair)
            Probe(node, string.Join(' ', _states));
        if (!_isSplit)
            Connect(_pair);

        var changes = _pair.SelectMany(node => node.Plane.KillRequests, (node, kill) => (node, Server: (string?)kill.Which.Server))
            .Where(_sessions.Remove).Select(closed => $"closes {closed.Server}").Distinct().Order(StringComparer.Ordinal).ToList();
        if (Writers != before)
            changes.Insert(0, Writers);
        return changes.Count == 0 ? step : $"{step} [{string.Join(", ", changes)}]";
    }

    private void Execute(string step)
    {
        switch (step.Split('='))
        {
            case ["wait"]:
                Advance(12 * Second);
                break;
            case ["heal"]:
                Array.Fill(_states, "synced");
                break;
            case ["split"]:
                _isSplit = true;
                Array.ForEach(_pair, node => Connect(node));
                break;
            case ["join"]:
                _isSplit = false;
                break;
            case ["upgrade"]:
                Upgrade(_pair[0]);
                break;
            case [var server, ("drain" or "maint" or "ready") and var command]:
                Array.ForEach(_pair, node => SetState(node, server, command));
                break;
            case [['s', var number], var state]:
                _states[number - '1'] = state;
                break;
            default:
                throw new ArgumentException(step);
        }
    }
}
