using System.Collections.Immutable;
using System.Text.RegularExpressions;
using HaActors.Import.Haproxy.Syntax;

namespace HaActors.Import.Haproxy.Acls;

/// <summary>Evaluates tests of the stick-table counters <c>gpc0</c> and <c>gpc1</c> in a file that never increments them.</summary>
internal sealed partial class GeneralPurposeCounters(ImmutableArray<HaproxySection> sections)
{
    private readonly bool _mayChange = sections.Any(section => section.Lines.Any(line => MayWrite(line, section)));

    /// <summary>Returns the result of a test; null if the fetch reads no such counter or the result can vary.</summary>
    /// <param name="section">The section whose table is the default.</param>
    public Formula? TryEvaluate(SampleCall fetch, ImmutableArray<string> values, string section)
    {
        if (_mayChange || fetch.Name.Split('_') is not [var key, "get", ("gpc0" or "gpc1") and var counter])
            return null;
        if (!ConstantMatcher.MatchesNumber(0, values))
            return Formula.False;

        // A fetch yields no value, instead of 0, if its table does not store the counter or the client is not tracked.
        var isStored = sections.Where(each => each.Name == (fetch.Arguments is [var table] ? table : section))
            .Any(each => each.FindLast("stick-table")?.Words.SelectMany(word => word.Split(',')).Contains(counter) == true);
        return key == "src" && isStored ? Formula.True : null;
    }

    /// <summary>Warns about the ACLs that were evaluated, because an operator may set the counters at run time.</summary>
    public void Report(HaproxySection section, ImportWarnings warnings)
    {
        foreach (var line in section.Lines.Where(line => !_mayChange && line.Words.Any(ReadPattern().IsMatch)))
        {
            warnings.AddNeedsAction(line, $"{line}", "no rule increments this counter, so it is imported as 0. "
                + "If a script sets it with \"set table\", replace the test by a src condition with a list file.");
        }
    }

    private static bool MayWrite(Statement line, HaproxySection section) => line.Keyword switch
    {
        "table" or "lua-load" or "lua-load-per-thread" => true,
        "stick-table" => line.Words.Contains("peers"),
        "acl" when !IsUsed(line[1], section) => false,
        _ => line.HasParseError || line.Words.Any(WritePattern().IsMatch),
    };

    private static bool IsUsed(string acl, HaproxySection section) =>
        section.Lines.Any(line => line.Keyword != "acl" && line.Words.Any(word => word.TrimStart('!') == acl));

    [GeneratedRegex("(?:inc|add)[-_]gpc")]
    private static partial Regex WritePattern();

    [GeneratedRegex("_get_gpc[01]")]
    private static partial Regex ReadPattern();
}
