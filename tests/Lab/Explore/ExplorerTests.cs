using HaActors.Lab.Explore;

namespace HaActors.Lab.Tests.Explore;

/// <summary>Real clusters under every named schedule and under the first round of one seed per cluster size, side by side.</summary>
[Collection(LabCollection.Name)]
[Trait("Tier", "Release")]
public sealed class ExplorerTests(ExplorerTests.Runs runs) : IClassFixture<ExplorerTests.Runs>
{
    /// <summary>A schedule is repeated until each of its rounds has passed once. A failed round is never repeated.</summary>
    private const int MaxAttempts = 5;

    /// <summary>A pulled cable among five nodes, a partition among three, and a frozen node of two.</summary>
    private static readonly int[] Seeds = [2, 15, 22];

    /// <summary>The longest first.</summary>
    private static readonly List<Schedule> Schedules =
    [
        .. NamedSchedules.All.Values.OrderByDescending(schedule => schedule.Rounds.Count),
        .. Seeds.Select(seed => ScheduleGenerator.Generate(seed, rounds: 1)),
    ];

    public static TheoryData<string> Names => [.. Schedules.Select(schedule => schedule.Name)];

    [Theory]
    [MemberData(nameof(Names))]
    public async Task Fault_injection_schedule_violates_no_invariant(string name)
    {
        LabFixture.Require();
        Assert.SkipUnless(File.Exists("/usr/sbin/nft"), "needs nft: Debian package nftables");
        Programs.Find("haactors");

        var schedule = Schedules.Single(each => each.Name == name);
        var unproven = Enumerable.Range(0, schedule.Rounds.Count).ToHashSet();
        var log = "";
        for (var attempt = 0; attempt < MaxAttempts && unproven.Count > 0; attempt++)
        {
            var (outcomes, output) = await (attempt == 0 ? runs.ResultOf(name) : runs.RepeatAloneAsync(schedule));
            log += output;
            Assert.False(outcomes.Contains(Outcome.Failed), log);
            unproven.RemoveWhere(round => round < outcomes.Count && outcomes[round] == Outcome.Passed);
        }

        Assert.True(unproven.Count == 0, $"A round was inconclusive {MaxAttempts} times, because the machine stalled:\n{log}");
    }

    /// <summary>
    /// Runs all schedules once, each in a lab of its own. Starting nodes takes much CPU time, so the clusters start in turn.
    /// </summary>
    public sealed class Runs : IDisposable
    {
        // More clusters than this starve each other on two cores.
        private const int MaxConcurrent = 3;

        private static readonly SemaphoreSlim Slots = new(MaxConcurrent);

        private readonly Lazy<Dictionary<string, Task<(List<Outcome>, string)>>> _runs = new(() =>
            Schedules.ToDictionary(schedule => schedule.Name, Start));

        internal Task<(List<Outcome> Outcomes, string Output)> ResultOf(string name) => _runs.Value[name];

        /// <summary>Waits for the other clusters first, because they are the likely cause of a stall.</summary>
        internal async Task<(List<Outcome> Outcomes, string Output)> RepeatAloneAsync(Schedule schedule)
        {
            await Task.WhenAll(_runs.Value.Values);
            return await Start(schedule);
        }

        public void Dispose()
        {
            if (_runs.IsValueCreated)
                Task.WhenAll(_runs.Value.Values).ContinueWith(_ => { }).Wait();
        }

        /// <summary>Returns when the nodes have started.</summary>
        private static Task<(List<Outcome>, string)> Start(Schedule schedule)
        {
            Slots.Wait();
            var started = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            var run = Task.Factory.StartNew(() => Run(schedule, started.SetResult), TaskCreationOptions.LongRunning);
            _ = run.ContinueWith(_ => Slots.Release(), TaskScheduler.Default);
            Task.WaitAny(started.Task, run);
            return run;
        }

        private static (List<Outcome>, string) Run(Schedule schedule, Action onStarted)
        {
            using var lab = LabFixture.CreateLab();
            using var output = new StringWriter();
            var evidence = Path.GetFullPath(Path.Combine(Programs.Folder, "..", "explore"));
            var outcomes = new Explorer(Programs.Folder, evidence, output) { OnStarted = onStarted }.Run(schedule);
            return (outcomes, output.ToString());
        }
    }
}
