using HaActors.Lab.Explore;
using HaActors.Lab.Explore.Commands;
using HaActors.Lab.Explore.Faults;

namespace HaActors.Lab.Tests.Explore;

[Trait("Tier", "Gate")]
public sealed class ScheduleTests
{
    private static readonly List<Schedule> Schedules = [.. Enumerable.Range(0, 300).Select(seed => ScheduleGenerator.Generate(seed))];

    private static IEnumerable<Round> Rounds => Schedules.Concat(NamedSchedules.All.Values).SelectMany(schedule => schedule.Rounds);

    [Fact]
    public void Adding_cloud_provider_faults_leaves_all_other_steps_unchanged()
    {
        var plain = ScheduleGenerator.Generate(7, rounds: 30);
        var steps = plain.WithProvider().Rounds.SelectMany(round => round.Steps).ToLookup(step => step.Fault is ProviderFault);

        Assert.NotEmpty(steps[true]);
        Assert.Equal(plain.Rounds.SelectMany(round => round.Steps), steps[false]);
    }

    [Fact]
    public void Same_seed_gives_the_same_schedule() =>
        Assert.All(Schedules.Index(), pair => Assert.Equal(pair.Item.ToString(), ScheduleGenerator.Generate(pair.Index).ToString()));

    /// <summary>The first outputs of SplitMix64 for state 0 are 0xE220A8397B1DCDAF, 0x6E789E6AA1B965F4 and 0x06C45D188009454F.</summary>
    [Fact]
    public void Random_numbers_do_not_depend_on_the_process_or_the_runtime()
    {
        var random = new SeededRandom(0);
        Assert.Equal([0xCDAF, 0x65F4, 0x454F], [random.Next(0, 0xFFFF), random.Next(0, 0xFFFF), random.Next(0, 0xFFFF)]);
    }

    [Fact]
    public void Different_random_seeds_give_different_fault_schedules() =>
        Assert.Equal(Schedules.Count, Schedules.Select(schedule => string.Concat(schedule.Rounds)).Distinct().Count());

    [Fact]
    public void Schedule_with_fewer_rounds_is_a_prefix_of_the_full_schedule()
    {
        var shorter = ScheduleGenerator.Generate(7, rounds: 2);
        Assert.Equal(string.Concat(Schedules[7].Rounds.Take(2)), string.Concat(shorter.Rounds));
        Assert.Equal("--seed 7 --rounds 2", shorter.Name);
    }

    [Fact]
    public void Schedules_of_three_consecutive_random_seeds_cover_every_cluster_size() =>
        Assert.Equal([2, 3, 5], Schedules.Skip(40).Take(3).Select(schedule => schedule.Nodes).Order());

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(5)]
    public void Every_fault_kind_and_operator_setting_occurs_in_the_schedules_for_every_cluster_size(int nodes)
    {
        // Only the simulator generates these; see its OutageScheduleTests.
        Type[] outages = [typeof(BlockedSwitchPort), typeof(SwitchRestart), typeof(PrivateOutage)];
        var kinds = typeof(Fault).Assembly.GetTypes().Where(type => type.IsSubclassOf(typeof(Fault)) && !type.IsAbstract).Except(outages);
        var faults = Schedules.Where(schedule => schedule.Nodes == nodes).Select(ProviderSchedule.WithProvider)
            .SelectMany(schedule => schedule.Rounds).SelectMany(round => round.Steps, (_, step) => step.Fault).ToList();

        Assert.Empty(kinds.Except(faults.Select(fault => fault.GetType())));
        Assert.Empty(
            SiteLayout.CreateSettings(SiteLayout.NodeNames(nodes))
                .Except(faults.OfType<OperatorCommand>().Select(command => command.Setting)));
    }

    [Fact]
    public void One_in_four_schedules_has_a_configuration_change_in_every_round() => Assert.All(Schedules.Index(), seed => Assert.All(
        seed.Item.Rounds,
        round => Assert.Equal(seed.Index % 4 == 1, round.Steps.Any(step => step.Fault is OperatorCommand { Setting: AppliedConfig }))));

    [Fact]
    public void Round_has_at_most_one_process_fault_per_node() => Assert.All(Rounds, round =>
        Assert.Distinct(round.Steps.Select(step => step.Fault).OfType<ProcessFault>().SelectMany(fault => fault.Nodes)));

    [Fact]
    public void Round_has_at_most_one_command_per_setting() => Assert.All(Rounds, round =>
        Assert.Distinct(round.Steps.Select(step => step.Fault).OfType<OperatorCommand>().Select(command => command.Setting)));

    [Fact]
    public void Every_fault_except_commands_and_reloads_has_a_duration() => Assert.All(Rounds.SelectMany(round => round.Steps), step =>
        Assert.Equal(step.Fault is not (OperatorCommand or Reload), step.Duration > 0));

    [Fact]
    public void Generated_partition_cuts_off_at_most_half_of_the_nodes() => Assert.All(Schedules, schedule => Assert.All(
        schedule.Rounds.SelectMany(round => round.Steps).Where(step => step.Fault is Partition or OneWayPartition),
        step => Assert.InRange(step.Fault.Disturbs.Count, 1, schedule.Nodes / 2)));

    [Fact]
    public void Blocked_cluster_port_clock_step_reload_and_operator_command_mark_no_node_as_faulty() =>
        Assert.All(Rounds.SelectMany(round => round.Steps), step =>
            Assert.Equal(step.Fault is BlockedClusterPort or ClockStep or Reload or OperatorCommand, step.Fault.Disturbs.Count == 0));
}
