using HaActors.Actors.Model;
using HaActors.Net.Status;

namespace HaActors.Actors.Findings;

/// <summary>Counts the served sites, services, addresses and other frontends. The subjects of a count are those that it lacks.</summary>
public static class ServedCounts
{
    public static string Format(int count, string one, string many) => $"{count} {(count == 1 ? one : many)}";

    internal static IEnumerable<Finding> Find(Observations seen) =>
    [
        .. CountEntries(seen, EntryKind.Site, "site", FindingKinds.Sites),
        .. CountEntries(seen, EntryKind.Service, "service", FindingKinds.Services),
        .. CountAddresses(seen),
        .. CountEntries(seen, EntryKind.Frontend, "frontend", FindingKinds.Frontends),
    ];

    private static IEnumerable<Finding> CountEntries(Observations seen, EntryKind kind, string noun, string plural)
    {
        var entries = seen.Service.Entries.Where(entry => entry.Kind == kind).ToList();
        if (entries.Count == 0)
            yield break;

        // A node without VIPs depends on no other node.
        var isKnown = !(seen.Service.IsJoining && seen.Vips.Count > 0)
            && seen.Problems.All(problem => problem.Kind != ProblemKind.UnconfirmedOwner);
        var lacking = entries.Where(entry => !entry.IsServed).Select(entry => entry.Name).ToList();
        var unconfirmed = entries.Count(entry => entry.MayBeServed && entry.IsUnconfirmed);
        var text = $"{entries.Count - lacking.Count} of {Format(entries.Count, noun, plural)} {(isKnown ? "served" : "may be served")}";
        var level = entries.Select(LevelOf).Append(isKnown ? StatusLevel.Good : StatusLevel.Warning).Max();
        yield return new Finding(level, plural, plural, unconfirmed == 0 ? text : $"{text}, {unconfirmed} unconfirmed")
        {
            Subjects = [.. lacking],
        };
    }

    private static StatusLevel LevelOf(EntryView entry) => entry switch
    {
        { IsServed: true } => StatusLevel.Good,
        { MayBeServed: true } => StatusLevel.Warning,
        { State: EntryState.Closed } => StatusLevel.Wanted,
        { State: <= EntryState.Degraded, Certificate: CertificateCondition.Pending } => StatusLevel.Wanted,
        _ => StatusLevel.Bad,
    };

    private static IEnumerable<Finding> CountAddresses(Observations seen)
    {
        // One failing entry does not keep an address from serving the others, and the count of the entries already shows it.
        var affecting = seen.Problems.Where(problem => !problem.Vips.IsEmpty).ToList();
        var unowned = seen.Vips.Where(vip => vip.Owner.Length == 0).ToList();
        var isPartial = affecting.Count > 0 && affecting.TrueForAll(problem => problem.IsPartial) && unowned.Count == 0;
        if (seen.Vips.Count == 0 || (isPartial && seen.Service.Entries.Any(entry => entry.Kind != EntryKind.Frontend)))
            yield break;

        var faults = affecting.SelectMany(problem => problem.Vips, (problem, vip) => (Vip: vip, Level: StatusReport.LevelOf(problem)))
            .Concat(unowned.Select(vip => (Vip: vip.Name, Level: seen.Service.IsJoining ? StatusLevel.Warning : StatusLevel.Bad))).ToList();
        var unserved = seen.Vips.Select(vip => vip.Name).Intersect(faults.Select(fault => fault.Vip)).ToList();
        var level = faults.Select(fault => fault.Level).DefaultIfEmpty(StatusLevel.Good).Max();
        var total = Format(seen.Vips.Count, "address", FindingKinds.Addresses);
        var isUnknown = seen.Service.IsJoining && level == StatusLevel.Warning;
        var text = isUnknown ? $"{total} may be served" : $"{seen.Vips.Count - unserved.Count} of {total} served";
        yield return new Finding(level, FindingKinds.Addresses, FindingKinds.Addresses, text)
        {
            About = SubjectKind.Vip,
            Subjects = [.. unserved],
        };
    }
}
