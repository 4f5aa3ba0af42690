using HaActors.Import.Haproxy.Acls;
using HaActors.Import.Haproxy.Syntax;

namespace HaActors.Import.Haproxy.Rules;

/// <summary>Imports the <c>http-response</c> and <c>http-after-response</c> rules of a section, in order.</summary>
internal static class ResponseRuleImport
{
    public static List<ImportedRule> Read(HaproxySection section, FrontendFacts facts, string backend, ImportWarnings warnings) =>
        [.. Read("http-response", section, facts, backend, warnings), .. Read("http-after-response", section, facts, backend, warnings)];

    private static List<ImportedRule> Read(
        string keyword, HaproxySection section, FrontendFacts facts, string backend, ImportWarnings warnings)
    {
        var prefix = keyword == "http-response" ? "" : "always ";
        var rules = new List<ImportedRule>();
        var acls = new SectionAcls(section, new AclCriterionImport(facts, backend, isResponse: true));
        var format = new FormatImport(section, facts, backend, isResponse: true);
        var allowed = Formula.False;
        foreach (var line in section.LinesOf(keyword))
        {
            var (words, condition) = SectionRuleImport.SplitCondition(line.Consume().WordsFrom(1));
            var action = ActionImport.Read(words, format, isResponse: true);
            var when = acls.ParseIfOrUnless(condition, line);
            var full = Formula.And(when, Formula.Not(allowed));
            var isHarmless = HarmlessActions.Contain(words, section, facts.Variables) || NeverMatches(when);
            if (words is [var name, ..]
                && name.Contains("set-var", StringComparison.Ordinal)
                && (action.Kind == ActionKind.Missing || !full.IsExact))
            {
                facts.Variables.MarkUnsupported(ImportedVariables.NameOf(name));
            }

            if (action.Kind == ActionKind.Allow)
                allowed = Formula.Or(allowed, when);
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
