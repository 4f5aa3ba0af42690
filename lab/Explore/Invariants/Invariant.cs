namespace HaActors.Lab.Explore.Invariants;

/// <summary>
/// A guarantee of the product, checked against the record of each round. A new invariant must also be added to <see cref="All"/>.
/// </summary>
internal abstract class Invariant(string name)
{
    /// <summary>A machine that stalls for this long may lose its addresses.</summary>
    protected static readonly TimeSpan TakeoverTime = TimeSpan.FromMilliseconds(150);

    public static IReadOnlyList<Invariant> All { get; } =
    [
        new OneOwner(), new StableOwners(), new CommandsPersist(), new ConnectionsSurvive(), new ClientsServed(), new StatusShowsOutage(),
        new Recovery(),
    ];

    public abstract IEnumerable<Violation> Check(RoundRecord round);

    protected Violation CreateViolation(DateTime from, DateTime to, TimeSpan margin, string evidence) =>
        new(name, from, to, margin, evidence);

    protected static string FormatPeriod(DateTime from, DateTime to) => $"from {Clock.Format(from)} for {(to - from).TotalSeconds:0.0} s";

    /// <summary>Returns each maximal run of consecutive matching items.</summary>
    protected static IEnumerable<List<T>> FindMatchingRuns<T>(IEnumerable<T> items, Func<T, bool> matches)
    {
        List<T> run = [];
        foreach (var item in items)
        {
            if (matches(item))
            {
                run.Add(item);
            }
            else if (run.Count > 0)
            {
                yield return run;
                run = [];
            }
        }

        if (run.Count > 0)
            yield return run;
    }
}

/// <summary>Describes one violation of an invariant in a round.</summary>
/// <param name="Margin">The total time for which the test machine would have to stall to explain the violation.</param>
internal sealed record Violation(string Invariant, DateTime From, DateTime To, TimeSpan Margin, string Evidence);
