using System.CommandLine;
using HaActors.Lab.Network;

namespace HaActors.Lab.Explore;

/// <summary>The command line of <c>./ha lab explore</c>.</summary>
internal sealed class ExploreCommand : Command
{
    private const int ExitFailed = 1;
    private const int ExitInconclusive = 3;
    private const int MaxSeed = 999_999_999;

    private readonly Option<int?> _seed = CreateNumberOption("--seed", 0, MaxSeed, "the first seed (default: a random one)");
    private readonly Option<int?> _minutes =
        CreateNumberOption("--minutes", 1, 7 * 24 * 60, "continue with the following seeds for this long");
    private readonly Option<int?> _rounds =
        CreateNumberOption("--rounds", 1, 1000, $"rounds per seed (default: {ScheduleGenerator.DefaultRounds})");
    private readonly Option<string> _schedule = new("--schedule") { Description = "run a named schedule instead of a seed" };
    private readonly Option<FileInfo> _file = new("--file") { Description = "run a schedule from a file, as ./ha sim writes it" };
    private readonly Option<bool> _provider = new("--provider") { Description = "route the addresses through a provider's API" };
    private readonly Option<bool> _print = new("--print") { Description = "print the schedule and do not run it" };
    private readonly Option<DirectoryInfo> _programs =
        new("--programs") { Description = "the folder of haactors and pbm (default: artifacts/bin)" };

    public ExploreCommand() : base("explore", "injects random faults into a cluster and checks its invariants")
    {
        _schedule.AcceptOnlyFromAmong([.. NamedSchedules.All.Keys]);
        _file.AcceptExistingOnly();
        _programs.AcceptExistingOnly();
        foreach (var option in new Option[] { _seed, _minutes, _rounds, _schedule, _file, _provider, _print, _programs })
            Add(option);
        Validators.Add(result =>
        {
            if (result.GetResult(_schedule) is not null
                && new[] { _seed, _minutes, _rounds }.Any(option => result.GetResult(option) is not null))
            {
                result.AddError("--schedule cannot be combined with --seed, --minutes or --rounds");
            }

            if (result.GetResult(_file) is not null
                && new Option[] { _seed, _minutes, _rounds, _schedule }.Any(option => result.GetResult(option) is not null))
            {
                result.AddError("--file cannot be combined with --seed, --minutes, --rounds or --schedule");
            }
        });
    }

    /// <returns>The exit status: 1 if a round failed, 3 if no round was conclusive, otherwise 0.</returns>
    public int Run(ParseResult parsed, string artifacts)
    {
        var schedules = SelectSchedules(parsed).Select(schedule => parsed.GetValue(_provider) ? schedule.WithProvider() : schedule);
        if (parsed.GetValue(_print))
        {
            Console.WriteLine(schedules.First());
            return 0;
        }

        LabNetwork.EnsureRoot();
        LabNetwork.EnsureNoLabExists();
        using var cleanup = new InterruptCleanup();
        var minutes = parsed.GetValue(_minutes);
        var programs = parsed.GetValue(_programs)?.FullName ?? Path.Combine(artifacts, "bin");
        var explorer = new Explorer(programs, Path.Combine(artifacts, "explore"), Console.Out)
        {
            Deadline = minutes is null ? DateTime.MaxValue : Clock.Now.AddMinutes(minutes.Value),
        };
        var results = (minutes is null ? schedules.Take(1) : schedules.TakeWhile(_ => Clock.Now < explorer.Deadline))
            .Select(schedule => (schedule.Name, Outcomes: explorer.Run(schedule))).ToList();

        var rounds = results.SelectMany(result => result.Outcomes).ToLookup(outcome => outcome);
        Console.WriteLine($"Rounds: {rounds[Outcome.Passed].Count()} passed, {rounds[Outcome.Failed].Count()} failed, "
            + $"{rounds[Outcome.Inconclusive].Count()} inconclusive because the machine stalled");
        foreach (var result in results.Where(result => result.Outcomes.Contains(Outcome.Failed)))
            Console.WriteLine($"Failed: {result.Name}");
        return rounds.Contains(Outcome.Failed) ? ExitFailed : rounds.Contains(Outcome.Passed) ? 0 : ExitInconclusive;
    }

    private IEnumerable<Schedule> SelectSchedules(ParseResult parsed)
    {
        if (parsed.GetValue(_file) is { } file)
            return [ScheduleFile.Read(file.FullName)];
        if (parsed.GetValue(_schedule) is { } name)
            return [NamedSchedules.All[name]];

        return Enumerable.Range(parsed.GetValue(_seed) ?? Random.Shared.Next(MaxSeed), MaxSeed)
            .Select(seed => ScheduleGenerator.Generate(seed, parsed.GetValue(_rounds) ?? ScheduleGenerator.DefaultRounds));
    }

    public static Option<int?> CreateNumberOption(string name, int min, int max, string description) => new(name)
    {
        Description = description,
        CustomParser = result =>
        {
            if (int.TryParse(result.Tokens[0].Value, out var number) && number >= min && number <= max)
                return number;
            result.AddError($"{name} {result.Tokens[0].Value}: must be a whole number, {min}-{max}");
            return null;
        },
    };
}
