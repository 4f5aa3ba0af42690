using HaActors.Lab.Explore.Faults;
using HaActors.Lab.Explore.Invariants;
using HaActors.Lab.Explore.Probes;
using HaActors.Lab.Network;

namespace HaActors.Lab.Explore;

/// <summary>
/// Runs fault schedules and reports every round. Each schedule gets a new cluster, in the lab named by <see cref="LabNetwork.Name"/>.
/// </summary>
/// <param name="programs">The folder of haactors and pbm.</param>
/// <param name="evidenceFolder">Gets a subfolder with the logs of each schedule that does not pass.</param>
internal sealed class Explorer(string programs, string evidenceFolder, TextWriter output)
{
    /// <summary>No round begins after this time.</summary>
    public DateTime Deadline { get; init; } = DateTime.MaxValue;

    /// <summary>Called once all nodes of a schedule have started. From then on, the run needs little CPU time.</summary>
    public Action? OnStarted { get; init; }

    /// <returns>
    /// The outcome of each round that ran. If the initial start of the cluster does not pass the checks, it is returned as a round too.
    /// </returns>
    public List<Outcome> Run(Schedule schedule)
    {
        if (schedule.SingleVip is not null)
            throw new LabException("the explorer has no site with one VIP; run this schedule with ./ha sim --file");
        if (schedule.HasSpread)
            throw new LabException($"{schedule.Name}: the explorer has no spread VIP; run the schedule with ./ha sim");

        LabNetwork.EnsureNoLabExists();
        output.WriteLine($"== {schedule.Name}: {schedule.Nodes} nodes");
        List<Outcome> outcomes = [];
        List<string> report = [schedule.ToString()];
        try
        {
            using (var site = new ExplorerSite(programs, schedule.Nodes, schedule.UsesApply, schedule.HasProvider))
            using (var probes = new SiteProbes(site))
            {
                try
                {
                    ClockStep.Prepare(site, schedule);
                    RunRounds(new RoundRunner(site, probes), schedule, outcomes, report);
                }
                catch (LabException e)
                {
                    var result = RoundResult.FromAbort(e.Message, probes.Stalls.Stalls.Drain(), Clock.Now);
                    ReportRound("aborted", result, report);
                    outcomes.Add(result.Outcome);
                }
            }

            if (outcomes.Contains(Outcome.Failed))
                output.WriteLine($"FAILED {schedule}\nTo repeat it: ./ha lab explore {schedule.Name}");
            if (outcomes.Any(outcome => outcome != Outcome.Passed))
                output.WriteLine($"Timeline and logs: {SaveEvidence(schedule, report)}");
            return outcomes;
        }
        finally
        {
            LabNetwork.Remove();
        }
    }

    private void RunRounds(RoundRunner runner, Schedule schedule, List<Outcome> outcomes, List<string> report)
    {
        var recovery = new Recovery();
        var record = runner.Start(OnStarted);
        if (recovery.Check(record).Any())
        {
            Judge("start", record, [recovery]);
            return;
        }

        foreach (var (index, round) in schedule.Rounds.Index().TakeWhile(_ => Clock.Now < Deadline))
        {
            output.WriteLine($"round {index + 1}{round}");
            record = runner.Run(round);
            Judge($"round {index + 1}", record, Invariant.All);
            // Stop if the cluster has not recovered, because the next round would only report the same failure again.
            if (recovery.Check(record).Any())
                return;
        }

        void Judge(string title, RoundRecord judged, IEnumerable<Invariant> invariants)
        {
            var result = RoundResult.Evaluate(judged, invariants);
            outcomes.Add(result.Outcome);
            ReportRound(title, result, report, Summarize(judged));
            report.AddRange(Timeline.FormatRound(judged));
        }
    }

    private void ReportRound(string title, RoundResult result, List<string> report, string summary = "")
    {
        string[] lines =
            [$"  {title}: {result.Outcome.ToString().ToLowerInvariant()}{summary}", .. result.Details.Select(line => $"    {line}")];
        output.WriteLine(string.Join('\n', lines));
        report.AddRange(["", .. lines]);
    }

    private static string Summarize(RoundRecord round) =>
        $" ({round.Requests.Count(request => request.Error is not null)} of {round.Requests.Count} requests failed, "
        + $"{round.Losses.Count} connections lost, "
        + $"{round.Settings.Count} settings checked, {(round.End - round.Healed).TotalSeconds:0} s after healing, "
        + $"{round.StallTimeBetween(DateTime.MinValue, round.End).TotalSeconds:0.0} s of machine stalls)";

    private string SaveEvidence(Schedule schedule, List<string> report)
    {
        var name = $"{Path.GetFileName(schedule.Name).Replace("--", "").Replace(' ', '-')}-{Clock.Now:yyyyMMdd-HHmmss}-{LabNetwork.Name}";
        var folder = Directory.CreateDirectory(Path.Combine(evidenceFolder, name)).FullName;
        File.WriteAllLines(Path.Combine(folder, "timeline.txt"), report);
        var files = Directory.Exists(LabNetwork.StateFolder) ? Directory.GetFiles(LabNetwork.StateFolder) : [];
        foreach (var file in files.Where(file => Path.GetExtension(file) is ".log" or ".conf"))
            File.Copy(file, Path.Combine(folder, Path.GetFileName(file)));
        return folder;
    }
}
