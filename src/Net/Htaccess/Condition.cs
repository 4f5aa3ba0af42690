using System.Text.RegularExpressions;

namespace HaActors.Net.Htaccess;

/// <summary>A condition in an .htaccess file. Immutable.</summary>
/// <param name="isKnown">False if the value can be unknown.</param>
internal sealed partial class Condition(Func<HtaccessTarget, Truth> test, bool isKnown = true)
{
    public static readonly Condition Always = new(_ => Truth.True);
    public static readonly Condition Never = new(_ => Truth.False);
    public static readonly Condition Unknown = new(_ => Truth.Unknown, isKnown: false);

    // Bounds the recursion.
    private const int MaxDepth = 100;

    public bool IsKnown => isKnown;

    private int Depth { get; init; }

    public static Condition operator !(Condition one) => Combine(one, one, target => !one.Evaluate(target));

    public static Condition operator &(Condition one, Condition other)
    {
        if (one == Always || other == Never)
            return other;
        return other == Always || one == Never ? one : Combine(one, other, target => one.Evaluate(target) & other.Evaluate(target));
    }

    public static Condition operator |(Condition one, Condition other)
    {
        if (one == Never || other == Always)
            return other;
        return other == Never || one == Always ? one : Combine(one, other, target => one.Evaluate(target) | other.Evaluate(target));
    }

    public static Condition Of(Truth value, bool isKnown = true) => new(_ => value, isKnown);

    /// <param name="pattern">Null if it is not valid.</param>
    public static Condition Matching(Regex? pattern, Func<HtaccessTarget, string> subject) =>
        pattern is null ? Unknown : new(target => Truth.Of(pattern.IsMatch(subject(target))));

    /// <summary>Tests a text with variables such as %{REQUEST_URI}.</summary>
    /// <param name="pattern">Null if it is not valid.</param>
    public static Condition Matching(Regex? pattern, string template)
    {
        if (template == ServerVariables.Address)
            return pattern is null ? Unknown : MatchingAddress(pattern);
        return ServerVariables.AreKnown(template) ? Matching(pattern, target => ServerVariables.Expand(template, target)) : Unknown;
    }

    /// <summary>Tests whether SetEnvIf has set a variable. One that no line names may come from elsewhere, and is unknown.</summary>
    public static Condition ForVariable(string name) => new(target => FindVariable(target, name));

    public Truth Evaluate(HtaccessTarget target) => test(target);

    private static Condition Combine(Condition one, Condition other, Func<HtaccessTarget, Truth> test)
    {
        var depth = Math.Max(one.Depth, other.Depth) + 1;
        return depth > MaxDepth ? Unknown : new Condition(test, one.IsKnown && other.IsKnown) { Depth = depth };
    }

    // An event loop runs this pattern, so it must not need backtracking.
    private static Condition MatchingAddress(Regex pattern)
    {
        var flag = pattern.Options.HasFlag(RegexOptions.IgnoreCase) ? "(?i)" : "";
        return PlainPattern().IsMatch(pattern.ToString()) ? Of(Truth.Of(ClientTest.ForPattern(flag + pattern))) : Unknown;
    }

    private static Truth FindVariable(HtaccessTarget target, string name)
    {
        const string earlier = "REDIRECT_";
        if (name.StartsWith(earlier, StringComparison.Ordinal))
        {
            var value = FindOwnVariable(target.Previous ?? target, name[earlier.Length..]);
            return value is null ? Truth.Unknown : value & Truth.Of(target.Previous is { Kind: not TargetKind.Folder });
        }

        // Apache opens an index in a subrequest, which has the variables of the request.
        return FindOwnVariable(target.Previous is { Kind: TargetKind.Folder } folder ? folder : target, name) ?? Truth.Unknown;
    }

    private static Truth? FindOwnVariable(HtaccessTarget target, string name)
    {
        List<Truth>? values = null;
        foreach (var change in target.Levels.SelectMany(level => level.File.Variables))
        {
            if (!change.Name.Equals(name, StringComparison.OrdinalIgnoreCase))
                continue;
            values ??= [];
            if (change.IsSet)
                values.Add(change.When.Evaluate(target));
            else
                values = [Truth.Any(values) & !change.When.Evaluate(target)];
        }

        return values is null ? null : Truth.Any(values);
    }

    [GeneratedRegex(@"^(?>[0-9A-Fa-f.:^$)|\[\]*+?-]|\((\?:|(?!\?))|\\[.:d]|\{[0-9](,[0-9]?)?\}){1,1000}\z")]
    private static partial Regex PlainPattern();
}

/// <summary>What a SetEnvIf line does to one variable.</summary>
internal sealed record VariableChange(string Name, bool IsSet, Condition When);
