using HaActors.Import.Haproxy.Acls;
using HaActors.Import.Haproxy.Syntax;

namespace HaActors.Import.Haproxy.Rules;

/// <summary>Imports the <c>http-response</c> rules of a section, in order.</summary>
internal static class ResponseRuleImport
{
    public static List<ImportedRule> Read(HaproxySection section, FrontendFacts facts, string backend, ImportWarnings warnings)
    {
        var rules = new List<ImportedRule>();
        var acls = new SectionAcls(section, new AclCriterionImport(facts, backend, isResponse: true));
        var format = new FormatImport(section, facts, backend, isResponse: true);
        var allowed = Formula.False;
        foreach (var line in section.Lines.Where(line => line.Keyword is "http-response" or "http-after-response"))
        {
            var (words, condition) = SectionRuleImport.SplitCondition(line.Consume().WordsFrom(1));
            var action = ActionImport.Read(words, format, isResponse: true);
            var when = acls.ParseIfOrUnless(condition, line);
            var full = Formula.And(when, Formula.Not(allowed));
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
                warnings.AddChanged(line, $"not imported: {action.Text}");
            else if (action.Kind == ActionKind.Change && !full.IsExact)
                warnings.AddChanged(line, $"not imported: {full.UnknownReasons}.");
            else if (action.Kind == ActionKind.Change && full != Formula.False)
                rules.Add(new ImportedRule(action.Text, full, line));
            if (line.Keyword == "http-after-response" && action.Kind == ActionKind.Change && full.IsExact && full != Formula.False)
                warnings.AddChanged(line, "applies only to responses from servers, not to the node's own redirects and errors.");
            if (action is { Kind: ActionKind.Change, LossWarning: not null } && full != Formula.False)
                warnings.AddChanged(line, action.LossWarning);
        }

        return rules;
    }
}
