using HaActors.Net.Model;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Actions;

/// <summary>Skips all later rules except those that select a backend.</summary>
public sealed record AllowAction : RuleAction
{
    public static ActionKeyword Keyword { get; } = new(
        "allow",
        "Skips the later rules of this list, including authentication, except use-backend and use-route.",
        "allow if { src 10.0.0.0/8 }",
        Requests,
        call => call.Arguments is [] ? new AllowAction() : null);

    public static ActionKeyword ConnectionKeyword { get; } = new(
        "accept", "Skips the later connection rules, except use-backend.", "accept if { src 10.0.0.0/8 }", Connections, Keyword.Parse);

    public override ActionTraits Traits => ActionTraits.Exempts;

    private protected override CompiledAction Compile(HttpRule rule, RuleEnvironment environment) => new Compiled();

    private sealed class Compiled : CompiledAction
    {
        public override bool TryApply(MessageChanges changes, scoped in MessageView message, ref RuleCursor cursor) =>
            cursor.IsAllowed = true;

        public override bool Admits(scoped in MessageView connection, ref IRuleBackend? backend) =>
            connection.Client.IsAcceptedByRule = true;
    }
}
