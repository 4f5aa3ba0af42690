using System.Text.RegularExpressions;

namespace HaActors.Import.Haproxy.Syntax;

/// <summary>
/// Evaluates <c>.if</c>, <c>.elif</c>, <c>.else</c> and <c>.endif</c> (HAProxy manual, section 2.4). Version and feature predicates
/// evaluate as in a current HAProxy with all features.
/// </summary>
internal sealed partial class ConditionalBlocks(Func<string, string?> variable)
{
    // One entry per nesting level: whether the current branch is active, whether an earlier branch was taken, and whether the enclosing
    // block is active.
    private readonly Stack<(bool Counts, bool Done, bool Around)> _open = new();

    /// <summary>True if lines at the current position take effect.</summary>
    public bool IsActive => _open.Count == 0 || _open.Peek().Counts;

    /// <summary>True if the result depends on HAProxy's version or build, or on a variable that is not set here.</summary>
    public bool IsAssumed(string condition) => PredicateCallPattern().Matches(condition).Any(call => call.Groups[1].Value switch
    {
        "defined" => variable(call.Groups[2].Value) is null,
        var name => name is not ("streq" or "strneq" or "strstr"),
    });

    /// <summary>Processes a line if it is a directive.</summary>
    /// <returns>False if it is an ordinary line.</returns>
    public bool TryProcessDirective(string keyword, string condition)
    {
        switch (keyword)
        {
            case ".if":
                var isActive = IsActive && Evaluate(condition);
                _open.Push((isActive, isActive, IsActive));
                return true;
            case ".elif" when _open.TryPop(out var before):
                isActive = before is { Around: true, Done: false } && Evaluate(condition);
                _open.Push((isActive, before.Done || isActive, before.Around));
                return true;
            case ".else" when _open.TryPop(out var before):
                _open.Push((before is { Around: true, Done: false }, true, before.Around));
                return true;
            case ".endif":
                _open.TryPop(out _);
                return true;
            default:
                return keyword is ".diag" or ".notice" or ".warning";
        }
    }

    /// <summary>Evaluates an expression with OR, AND, negation and parentheses.</summary>
    private bool Evaluate(string condition)
    {
        var text = condition.Trim();
        // From the innermost outwards, replace each parenthesized group that is not an argument list by its value.
        while (ParenthesesPattern().Match(text) is { Success: true } group)
            text = text[..group.Index] + (EvaluateUngrouped(group.Groups[1].Value) ? "1" : "0") + text[(group.Index + group.Length)..];
        return EvaluateUngrouped(text);
    }

    private bool EvaluateUngrouped(string text) =>
        text.Split("||").Any(either => either.Split("&&").All(part => EvaluateTerm(part.Trim())));

    private bool EvaluateTerm(string text)
    {
        if (text.StartsWith('!'))
            return !EvaluateTerm(text[1..].Trim());
        if (PredicatePattern().Match(text) is not { Success: true } call)
            return int.TryParse(text, out var number) && number != 0;
        var arguments = call.Groups[2].Value.Split(',').Select(argument => argument.Trim().Trim('"', '\'')).ToArray();
        return call.Groups[1].Value switch
        {
            "defined" => variable(arguments[0]) is not null,
            "feature" or "version_atleast" or "openssl_version_atleast" => true,
            "streq" => arguments.Length > 1 && arguments[0] == arguments[1],
            "strneq" => arguments.Length > 1 && arguments[0] != arguments[1],
            "strstr" => arguments.Length > 1 && arguments[0].Contains(arguments[1], StringComparison.Ordinal),
            _ => false,
        };
    }

    [GeneratedRegex(@"(?<!\w)\(([^()]*(?:\w\([^()]*\)[^()]*)*)\)")]
    private static partial Regex ParenthesesPattern();

    [GeneratedRegex(@"(\w+)\(([^()]*)")]
    private static partial Regex PredicateCallPattern();

    [GeneratedRegex(@"^(\w+)\((.*)\)$")]
    private static partial Regex PredicatePattern();
}
