using System.Text;

namespace HaActors.Proxy.Matching;

/// <summary>Finds literals of which every match of an expression contains one, in the form of <see cref="CharacterSet.Fold"/>.</summary>
internal sealed class RequiredLiterals
{
    private static readonly Choice Impossible = new(null, double.PositiveInfinity);
    private static readonly Choice Unneeded = new([], 0);

    private readonly PatternStep[] _steps;

    // By the number of its first step: each sequence of literal steps that can be entered only there.
    private readonly string?[] _runs;

    public RequiredLiterals(PatternStep[] steps)
    {
        _steps = steps;
        _runs = new string?[steps.Length];
        var isEntry = new bool[steps.Length];
        for (var i = 0; i < steps.Length; i++)
        {
            if (steps[i].Kind == PatternStepKind.Fork)
                isEntry[i + steps[i].First] = isEntry[i + steps[i].Second] = true;
        }

        var run = new StringBuilder();
        for (var i = 0; i < steps.Length; i++)
        {
            var literal = steps[i].Set?.Literal;
            if (run.Length > 0 && (literal is null || isEntry[i]))
            {
                _runs[i - run.Length] = run.ToString();
                run.Clear();
            }

            if (literal is not null)
                run.Append((char)literal);
        }
    }

    public IEnumerable<string> Candidates => _runs.OfType<string>().Distinct();

    /// <summary>Returns the literals that will cause the fewest needless tests; null if a text without any literal can match.</summary>
    /// <param name="users">The number of expressions in the list that have each of the <see cref="Candidates"/>.</param>
    public string[]? Choose(Dictionary<string, int> users)
    {
        // The best choice for the paths from each step to the end.
        var best = new Choice[_steps.Length];
        best[^1] = Impossible;
        for (var i = _steps.Length - 2; i >= 0; i--)
        {
            best[i] = _steps[i] switch
            {
                // A path that repeats a loop leaves it later, and the loop's first step accounts for that.
                { Kind: PatternStepKind.Fork, First: < 0 } => Unneeded,
                { Kind: PatternStepKind.Fork } fork => Combine(best[i + fork.First], best[i + fork.Second]),
                _ => best[i + 1],
            };
            if (_runs[i] is { } run && users[run] * EstimateFrequency(run) is var cost && cost < best[i].Cost)
                best[i] = new Choice([run], cost);
        }

        return best[0].Literals;
    }

    // A short literal occurs by chance. A long one may still be common, such as "Mozilla".
    private static double EstimateFrequency(string literal) => Math.Pow(8, 4 - literal.Length) + (1.0 / literal.Length);

    private static Choice Combine(Choice one, Choice other) => one.Literals is null || other.Literals is null
        ? Impossible
        : new Choice([.. one.Literals.Union(other.Literals)], Math.Max(one.Cost, other.Cost));

    private sealed record Choice(string[]? Literals, double Cost);
}
