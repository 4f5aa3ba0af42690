using HaActors.Import.Haproxy.Acls;
using HaActors.Import.Haproxy.Syntax;

namespace HaActors.Import.Haproxy.Rules;

/// <summary>
/// Finds the condition of a limit. HAProxy exempts clients in the rule itself, by an earlier <c>allow</c>, or by not tracking them.
/// </summary>
internal sealed class LimitExceptions(HaproxySection section, SectionAcls acls)
{
    /// <summary>Returns null if a limit, which applies before all rules, cannot have exactly the same exceptions.</summary>
    /// <param name="own">The rule's condition without the rate.</param>
    /// <param name="tracks">The lines that feed the counter.</param>
    /// <param name="readsRequests">True if the limit's condition may test more than the client's address.</param>
    public Formula? Combine(Statement rule, Formula own, Statement[] tracks, bool readsRequests)
    {
        var when = Formula.And(own, Formula.Not(Formula.Or(ListEarlierExits(rule))));
        var tracked = Formula.Or(tracks.Select(FindTracked));
        // A limit counts all requests of a client, so tracking may depend only on the address.
        if (!TestsOnlyAddress(tracked) || !(TestsOnlyAddress(when) || (readsRequests && TestsUnchangedRequest(when, rule))))
            return null;
        return Formula.And(when, tracked) is var both && both != Formula.False ? both : null;
    }

    private static bool TestsOnlyAddress(Formula when) =>
        when.IsExact && when.Acls.SelectMany(acl => acl.Lines).All(test => test.Criterion == "src");

    private Formula FindTracked(Statement track)
    {
        if (!section.Lines.Contains(track))
            return SectionRuleImport.SplitCondition(track.Words).When.IsEmpty ? Formula.True : Formula.False;
        // Other accept rules usually only wait for the request.
        var exits = ListEarlierExits(track)
            .Where(exit => track.Keyword == "http-request" || (exit != Formula.True && TestsOnlyAddress(exit)));
        return Formula.And(ConditionOf(track), Formula.Not(Formula.Or(exits)));
    }

    private bool TestsUnchangedRequest(Formula when, Statement rule)
    {
        var written = ListEarlier(rule).SelectMany(line => StaleSample.PartsWrittenBy(line.Arguments)).ToHashSet();
        return when.IsExact && when.Acls.SelectMany(acl => acl.Lines).All(test => test.Subject.Split('(', ')') switch
        {
            ["src" or "ssl-fc" or "dst-port" or "method"] => true,
            ["path" or "url"] => !written.Contains("query"),
            ["hdr" or "fhdr", var name, ""] => !written.Contains($"hdr({name})"),
            _ => false,
        });
    }

    /// <summary>Returns the conditions under which HAProxy does not reach the rule.</summary>
    private IEnumerable<Formula> ListEarlierExits(Statement rule) =>
        ListEarlier(rule).Where(line => line[1] == "allow" || (line[1] == rule[1] && line[2] == "accept")).Select(ConditionOf);

    private IEnumerable<Statement> ListEarlier(Statement rule) => section.LinesOf(rule.Keyword).TakeWhile(line => line != rule);

    private Formula ConditionOf(Statement line) => acls.ParseIfOrUnless(SectionRuleImport.SplitCondition(line.Words).When, line);
}
