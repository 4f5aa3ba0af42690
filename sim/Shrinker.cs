using HaActors.Lab.Explore;

namespace HaActors.Sim;

/// <summary>Reduces a failing schedule until no step can be removed, shortened or given a rounder time.</summary>
internal static class Shrinker
{
    public static Schedule Shrink(Schedule schedule, Func<Schedule, bool> stillFails)
    {
        while (Simplify(schedule).FirstOrDefault(stillFails) is { } simpler)
            schedule = simpler;
        return schedule;
    }

    private static IEnumerable<Schedule> Simplify(Schedule schedule)
    {
        var steps = schedule.Rounds.SelectMany(round => round.Steps).ToList();
        foreach (var step in steps)
            yield return Replace(schedule, step, []);

        foreach (var step in steps)
        {
            if (step.Start != Math.Round(step.Start, 1))
                yield return Replace(schedule, step, [step with { Start = Math.Round(step.Start, 1) }]);

            double[] durations = [Math.Round(step.Duration / 2, 1), Math.Round(step.Duration, 1)];
            foreach (var duration in durations.Where(duration => duration > 0 && duration != step.Duration))
                yield return Replace(schedule, step, [step with { Duration = duration }]);
        }
    }

    private static Schedule Replace(Schedule schedule, Step old, Step[] replacement) => schedule with
    {
        Rounds =
        [
            .. schedule.Rounds.Select(round => new Round([.. round.Steps.SelectMany(step => step == old ? replacement : [step])]))
                .Where(round => round.Steps.Count > 0),
        ],
    };
}
