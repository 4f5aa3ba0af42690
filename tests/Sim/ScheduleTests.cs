using HaActors.Lab.Explore;
using HaActors.Lab.Network;

namespace HaActors.Sim.Tests;

public sealed class ScheduleTests
{
    private const string Header = "format 1, 2 nodes, timing 0\nround\n";

    [Fact]
    public void Generated_schedules_survive_their_text_form() => Assert.All(Enumerable.Range(0, 300), seed =>
    {
        var schedule = RandomSchedule.Generate(seed);

        var parsed = ScheduleFile.Parse("file", ScheduleFile.Format(schedule));

        Assert.Equal((schedule.Nodes, seed, schedule.HasSpread), (parsed.Nodes, parsed.TimingSeed, parsed.HasSpread));
        Assert.Equal(schedule.SingleVip?.Settings, parsed.SingleVip?.Settings);
        Assert.Equal(StepsOf(schedule), StepsOf(parsed));
    });

    [Theory]
    [InlineData("", "file: must begin with")]
    [InlineData("format 2, 2 nodes, timing 0", "file: must begin with")]
    [InlineData(Header + "at 1 s kill h3 for 1 s", "file:3: \"at 1 s kill h3 for 1 s\": h3 is not one of h1-h2")]
    [InlineData("format 1, 2 nodes, timing 0, one VIP on h3", "h3 is not one of h1-h2")]
    [InlineData("format 1, 2 nodes, timing 0, one VIP on h1, plane", "\"plane\" is not one of: plain")]
    [InlineData(Header + "at 1 s kill h1", "needs a duration")]
    [InlineData(Header + "at 1 s kil h1 for 1 s", "unknown fault")]
    [InlineData(Header + "at 1 s kill h1 for 1 s\nat 1 s freeze h1 for 1 s", "cannot be in the same round as \"kill h1\"")]
    public void Invalid_file_is_rejected_with_the_line_and_the_rule(string text, string error) =>
        Assert.Contains(error, Assert.Throws<LabException>(() => ScheduleFile.Parse("file", text)).Message);

    [Fact]
    public void Shrinking_keeps_only_what_the_failure_needs()
    {
        var schedule = ScheduleFile.Parse("file", Header + "at 0.3 s kill h1 for 2 s\nat 1.234 s freeze h2 for 8.1 s");

        var shrunk = Shrinker.Shrink(schedule, simpler => StepsOf(simpler).Any(step => step is ("freeze h2", _, > 1.5)));

        Assert.Equal([("freeze h2", 1.2, 2.0)], StepsOf(shrunk));
    }

    private static IEnumerable<(string, double, double)> StepsOf(Schedule schedule) =>
        schedule.Rounds.SelectMany(round => round.Steps).Select(step => (step.Fault.Description, step.Start, step.Duration));
}
