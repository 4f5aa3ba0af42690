using HaActors.Lab.Explore.Faults;
using HaActors.Lab.Routed;

namespace HaActors.Lab.Explore;

/// <summary>
/// Adds a hosting provider, and faults of its API, to a schedule. These faults are drawn from a separate random generator, so the
/// schedule's existing steps do not change.
/// </summary>
internal static class ProviderSchedule
{
    public static Schedule WithProvider(this Schedule schedule)
    {
        var random = new SeededRandom(schedule.Rounds[0].ToString().Sum(character => character));
        return schedule with { Name = $"{schedule.Name} --provider", HasProvider = true, Rounds = [.. schedule.Rounds.Select(AddFault)] };

        Round AddFault(Round round)
        {
            var kind = random.Pick([ApiFault.None, ApiFault.None, .. Enum.GetValues<ApiFault>()]);
            var fault =
                new Step(new ProviderFault(kind, SiteLayout.NodeNames(schedule.Nodes)), random.NextSeconds(0, 8), random.NextSeconds(1, 8));
            return kind == ApiFault.None ? round : new Round([.. round.Steps.Append(fault).OrderBy(step => step.Start)]);
        }
    }
}
