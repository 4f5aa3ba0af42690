using HaActors.Lab.Explore.Commands;
using HaActors.Lab.Explore.Faults;

namespace HaActors.Lab.Explore;

/// <summary>Generates a fault schedule that depends only on a random seed.</summary>
internal sealed class ScheduleGenerator
{
    public const int DefaultRounds = 5;

    private static readonly int[] Sizes = [3, 2, 5];

    /// <summary>
    /// Every kind of fault with its relative frequency. Changing this table changes the schedule that each seed generates.
    /// </summary>
    private static readonly (int Weight, Func<ScheduleGenerator, Fault> Create)[] Kinds =
    [
        (3, g => new Kill(g.RandomNode())),
        (3, g => new Restart(g.RandomNode())),
        (2, g => new Freeze(g.RandomNode())),
        (3, g => new Pause(g.RandomNode())),
        (1, g => new PowerCut(g._nodes)),
        (3, g => new Partition(g.RandomMinority())),
        (2, g => new OneWayPartition(g.RandomMinority(), g._random.Pick([Direction.Inbound, Direction.Outbound]))),
        (1, g => new PulledCable(g.RandomNode())),
        (4, g => g.RandomPortBlock()),
        (2, g => g.RandomPacketLoss()),
    ];

    private readonly SeededRandom _random;
    private readonly IReadOnlyList<string> _nodes;
    private readonly IReadOnlyList<Setting> _settings;
    private readonly Dictionary<Setting, string> _values = [];
    private int _revision;

    private ScheduleGenerator(int seed)
    {
        _random = new SeededRandom(seed);
        _nodes = SiteLayout.NodeNames(Sizes[seed % Sizes.Length]);
        _settings = SiteLayout.CreateSettings(_nodes);
    }

    /// <summary>Generates the schedule for a seed. With fewer rounds the result is a prefix of the same schedule.</summary>
    /// <param name="seed">A non-negative number. The seed modulo 3 selects 3, 2 or 5 nodes, so consecutive seeds cover every size.</param>
    public static Schedule Generate(int seed, int rounds = DefaultRounds)
    {
        var generator = new ScheduleGenerator(seed);
        var name = rounds == DefaultRounds ? $"--seed {seed}" : $"--seed {seed} --rounds {rounds}";
        var schedule = new Schedule(name, generator._nodes.Count, [.. Enumerable.Range(0, rounds).Select(_ => generator.NextRound())]);
        if (seed % 8 == 2)
            return generator.WithCut(schedule, new SeededRandom(~seed));
        if (seed % 8 == 6)
            return generator.WithClockSteps(schedule, new SeededRandom(~seed));

        return seed % 4 == 1 ? generator.WithConfigApplies(schedule, new SeededRandom(~seed)) : schedule;
    }

    /// <summary>
    /// Adds <c>config apply</c> to each round. This uses a separate random generator, so the faults that a seed generates do not change.
    /// </summary>
    private Schedule WithConfigApplies(Schedule schedule, SeededRandom random)
    {
        var setting = new AppliedConfig();
        var values = setting.PossibleValues(_nodes);
        return schedule with { UsesApply = true, Rounds = [.. schedule.Rounds.Select(WithApply)] };

        Round WithApply(Round round, int index)
        {
            var apply = new OperatorCommand(random.Pick(_nodes), setting, values[index % values.Count]);
            var end = round.Steps.Max(step => step.Start + step.Duration);
            // Start the apply before the faults (so that they interrupt it), during them, or while the cluster recovers.
            var start = random.Pick([0, random.NextSeconds(0, end), end + random.NextSeconds(3, 10)]);
            return new Round([.. round.Steps.Append(new Step(apply, start)).OrderBy(step => step.Start)]);
        }
    }

    /// <summary>Sets one node's wall clock a few seconds wrong in each round, without changing the other steps.</summary>
    private Schedule WithClockSteps(Schedule schedule, SeededRandom random)
    {
        return schedule with { Rounds = [.. schedule.Rounds.Select(round => new Round([NextStep(), .. round.Steps]))] };

        Step NextStep() => new(new ClockStep(random.Pick(_nodes), random.Pick([-5, 5])), 0, random.NextSeconds(2, 8));
    }

    /// <summary>
    /// Replaces the faults of the second round by a cut between two nodes. It stands alone and ends within the grace time, because the
    /// explorer's invariants do not track which node hears which. The simulator combines cuts with other faults.
    /// </summary>
    private Schedule WithCut(Schedule schedule, SeededRandom random)
    {
        var nodes = random.Pick(_nodes, 2);
        var cut = new Step(new OneWayCut(nodes[0], nodes[1]), random.NextSeconds(1, 5), random.NextSeconds(0.3, 2));
        return schedule with { Rounds = [.. schedule.Rounds.Select((round, index) => index == 1 ? Replace(round) : round)] };

        Round Replace(Round round) =>
            new([.. round.Steps.Where(step => step.Fault is OperatorCommand or Reload).Append(cut).OrderBy(step => step.Start)]);
    }

    private Round NextRound()
    {
        List<Step> steps = [];
        for (var left = _random.Pick([1, 1, 2, 2, 3]); left > 0; left--)
        {
            var fault = _random.Pick([.. Kinds.SelectMany(kind => Enumerable.Repeat(kind.Create, kind.Weight))])(this);
            // The cluster removes an unreachable member after 5.5 s. Pick a fault duration well below that time, close to it, or well above
            // it.
            var (min, max) = _random.Pick([(0.3, 2.0), (4.0, 7.0), (8.0, 14.0)]);
            var step = new Step(fault, _random.NextSeconds(1, 5), _random.NextSeconds(min, max));
            if (!steps.Any(other => other.Fault.ConflictsWith(fault)))
                steps.Add(step);
        }

        var end = steps.Max(step => step.Start + step.Duration);
        // Use each setting at most once per round: if two commands ran on different sides of a partition, either could win.
        foreach (var setting in _random.Pick(_settings, _random.Next(0, 3)))
            steps.Add(RandomCommand(setting, _random.NextSeconds(0, end), steps));
        if (_random.Next(1, 4) == 1)
            steps.Add(new Step(new Reload(++_revision), _random.NextSeconds(0, end)));
        return new Round([.. steps.OrderBy(step => step.Start)]);
    }

    private Step RandomCommand(Setting setting, double start, List<Step> steps)
    {
        var down = steps.Where(step => step.Fault is ProcessFault && step.IsActiveAt(start)).SelectMany(step => step.Fault.Disturbs);
        var via = _random.Pick(_nodes.Except(down).ToList() is { Count: > 0 } running ? running : _nodes);
        var current = _values.GetValueOrDefault(setting, setting.Default);
        var value = _values[setting] = _random.Pick([.. setting.PossibleValues(_nodes).Where(other => other != current)]);
        return new Step(new OperatorCommand(via, setting, value), start);
    }

    private string RandomNode() => _random.Pick(_nodes);

    /// <summary>Picks a random set of at most half of the nodes.</summary>
    private List<string> RandomMinority() => _random.Pick(_nodes, _random.Next(1, _nodes.Count / 2));

    private PacketLoss RandomPacketLoss()
    {
        var node = RandomNode();
        return new PacketLoss(node, [.. _nodes.Except([node])], _random.Pick([2, 10, 30]));
    }

    private BlockedClusterPort RandomPortBlock()
    {
        var some = RandomMinority();
        List<string> others = [.. _nodes.Except(some)];
        return _random.Pick<BlockedClusterPort>([new(some, others), new([some[0]], [_random.Pick(others)]), new(_nodes, _nodes)]);
    }
}
