using System.Collections.Immutable;

namespace HaActors.Net.Model.Vips;

/// <summary>Finds the routing rules whose effect may surprise the operator. Shared by the check, the preview and the import.</summary>
public static class RuleWarnings
{
    public const string HangingConnections = "selects the VIP's own replies. A former owner has no such rule, so its connections can hang "
        + "until drain-timeout. Set drain-timeout = 0s, or add the rule and its routes to every machine.";

    /// <summary>Names the rules that the remaining connections of a former owner need.</summary>
    public static IEnumerable<string> FindHanging(ImmutableArray<VipSettings> vips) =>
        from vip in vips
        where vip.IsRelayed
        from rule in vip.Rules
        where vip.Addresses.Any(prefix => rule.SelectsRepliesFrom(prefix.Address))
        select $"the {rule} of VIP {vip.Name} {HangingConnections}";

    /// <summary>Names each rule that competes with one of an earlier VIP. The kernel prefers the rule that it has got first.</summary>
    public static IEnumerable<string> FindCompeting(ImmutableArray<VipSettings> vips)
    {
        var rules = vips.SelectMany(vip => vip.Rules, (vip, rule) => (Vip: vip.Name, Rule: rule));
        return from same in rules.GroupBy(each => each.Rule.Priority)
               from later in same
               from earlier in same.TakeWhile(each => each.Vip != later.Vip).Where(each => each.Rule.Competes(later.Rule)).Take(1)
               select $"ha.vips.{later.Vip}.rules: the {later.Rule} overlaps the {earlier.Rule} of VIP {earlier.Vip}. They have the same "
                   + "priority, so the VIP that reaches a node first wins. Give them different priorities.";
    }
}
