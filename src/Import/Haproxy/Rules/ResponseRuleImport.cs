using HaActors.Import.Haproxy.Acls;
using HaActors.Import.Haproxy.Syntax;

namespace HaActors.Import.Haproxy.Rules;

/// <summary>Imports the <c>http-response</c> and <c>http-after-response</c> rules of a section, in order.</summary>
internal static class ResponseRuleImport
{
    /// <summary>Is set for a request to the statistics page, to which HAProxy applies no <c>http-response</c> rule.</summary>
    public const string StatisticsVariable = "served.statistics";

    public static List<ImportedRule> Read(
        HaproxySection section, FrontendFacts facts, string backend, ImportWarnings warnings, bool servesStatistics = false)
    {
        var exempt = servesStatistics
            ? Formula.AclTest.Create("statistics-page", [new AclLine($"var({StatisticsVariable})", false, [])], section.Head)
            : Formula.False;
        return
        [
            .. Read("http-response", exempt, section, facts, backend, warnings),
            .. Read("http-after-response", Formula.False, section, facts, backend, warnings),
        ];
    }

    /// <summary>Returns what becomes of a rule that replaces responses without restricting access; null for any other.</summary>
    public static ImportedAction? FindDispensableGuard(Statement line, SectionAcls acls)
    {
        var (action, condition) = SectionRuleImport.SplitCondition(line.WordsFrom(1));
        var when = acls.ParseIfOrUnless(condition, line);
        var required = when.Acls.Where(acl => when.Requires(new Formula.AclTest(acl)));
        return action switch
        {
            // HAProxy's workaround for CVE-2021-40346.
            ["deny", ..] when required.Any(acl => acl.Lines.All(IsRepeatedLength)) =>
                new(ActionKind.Cosmetic, "a node never forwards a response with more than one Content-Length."),
            ["return" or "redirect", ..] when required.Any(acl => acl.Lines.All(IsErrorStatus)) =>
                new(ActionKind.Missing, "clients get the server's own error response."),
            _ => null,
        };

        static bool IsRepeatedLength(AclLine test) =>
            test.Criterion.ToLowerInvariant() is "hdr-cnt(content-length)" or "fhdr-cnt(content-length)" && StartsAt(test, 2);

        static bool IsErrorStatus(AclLine test) => test.Criterion == "status" && StartsAt(test, 400);

        static bool StartsAt(AclLine test, int min) => test.Values.All(range => int.TryParse(range.Split('-')[0], out var n) && n >= min);
    }

    /// <summary>Returns null unless the line is an <c>http-response return</c> that is imported exactly.</summary>
    public static ImportedAction? TryReadReturn(Statement line, HaproxySection section, FrontendFacts facts, string backend)
    {
        if (!section.IsHttp || line.Words is not ["http-response", "return", ..])
            return null;
        var acls = new SectionAcls(section, new AclCriterionImport(facts, backend, isResponse: true));
        var isExact = section.LinesOf("http-response").Where(other => other[1] == "allow").Append(line)
            .All(each => acls.ParseIfOrUnless(SectionRuleImport.SplitCondition(each.Words).When, each).IsExact);
        var words = SectionRuleImport.SplitCondition(line.WordsFrom(2)).Action;
        var format = new FormatImport(section, facts, backend, isResponse: true);
        return isExact && ResponseActionImport.Read("return", words.AsSpan(), format, isResponse: true) is { LossWarning: null } action
            ? action with { Kind = ActionKind.Change }
            : null;
    }

    /// <param name="allowed">The responses that skip the rules.</param>
    private static List<ImportedRule> Read(
        string keyword, Formula allowed, HaproxySection section, FrontendFacts facts, string backend, ImportWarnings warnings)
    {
        var prefix = keyword == "http-response" ? "" : "always ";
        var rules = new List<ImportedRule>();
        var acls = new SectionAcls(section, new AclCriterionImport(facts, backend, isResponse: true));
        var format = new FormatImport(section, facts, backend, isResponse: true);
        foreach (var line in section.LinesOf(keyword))
        {
            var (words, condition) = SectionRuleImport.SplitCondition(line.Consume().WordsFrom(1));
            var action = TryReadReturn(line, section, facts, backend) ?? FindDispensableGuard(line, acls)
                ?? ActionImport.Read(words, format, isResponse: true);
            var when = acls.ParseIfOrUnless(condition, line);
            var full = Formula.And(when, Formula.Not(allowed));
            warnings.SetCause(line, full.UnknownCause);
            warnings.SetCause(line, action.Cause);
            var isHarmless = HarmlessActions.Contain(words, section, facts.Variables) || NeverMatches(when);
            if (words is [var name, ..]
                && name.Contains("set-var", StringComparison.Ordinal)
                && (action.Kind == ActionKind.Missing || !full.IsExact))
            {
                facts.Variables.MarkUnsupported(ImportedVariables.NameOf(name));
            }

            if (action.Kind == ActionKind.Allow)
                allowed = Formula.Or(allowed, when);
            else if (action.Kind == ActionKind.Ineffective)
                warnings.AddNeedsAction(line, action.Text);
            else if (action.Kind == ActionKind.Guard && words is ["return", ..] && !full.IsExact)
                warnings.AddLoss(line, $"not imported: {full.UnknownReasons}.");
            else if (action.Kind == ActionKind.Cosmetic)
                warnings.AddCosmetic(line, $"not imported: {action.Text}");
            else if (action.Kind == ActionKind.Missing && full != Formula.False)
                warnings.AddLoss(line, $"not imported: {action.Text}", isHarmless);
            else if (action.Kind == ActionKind.Change && !full.IsExact)
                warnings.AddLoss(line, $"not imported: {full.UnknownReasons}.", isHarmless);
            else if (action.Kind == ActionKind.Change && full != Formula.False)
                rules.Add(new ImportedRule(prefix + action.Text, full, line));
            if (action is { Kind: ActionKind.Change, LossWarning: not null } && full != Formula.False)
                warnings.AddLoss(line, action.LossWarning, isHarmless || action.IsLossHarmless || HarmlessActions.MeansOneHeader(line));
        }

        return rules;
    }

    private static bool NeverMatches(Formula when) => when.Unknowns.Where(test => test.NeverMatches).ToArray() is [_, ..] tests
        && Formula.And([when, .. tests.Append(Formula.Or(tests)).Select(Formula.Not)]) == Formula.False;
}
