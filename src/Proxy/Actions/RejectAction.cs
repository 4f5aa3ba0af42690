using HaActors.Net.Model;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Actions;

/// <summary>Aborts the connection without a response.</summary>
public sealed record RejectAction : RuleAction
{
    public static ActionKeyword Keyword { get; } = new(
        "reject", "Resets the connection.", "reject unless { src 10.0.0.0/8 }", Connections,
        call => call.Arguments is [] ? new RejectAction() : null);

    public override ActionTraits Traits => ActionTraits.Responds | ActionTraits.Blocks;

    private protected override CompiledAction Compile(HttpRule rule, RuleEnvironment environment) =>
        new CompiledResponse((request, scoped in _) => request.Fail(500, "the action does not apply to requests"));
}
