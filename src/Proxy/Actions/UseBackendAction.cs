using HaActors.Net.Model;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Actions;

/// <summary>Selects the backend.</summary>
public sealed record UseBackendAction(string Backend) : RuleAction
{
    public static ActionKeyword Keyword { get; } = new(
        "use-backend BACKEND",
        "Selects the backend, whose name may have variables; the first matching rule wins, and later rules still run.",
        "use-backend app if { host app.example.com }",
        [RuleKind.Request, RuleKind.Connection],
        call => call.Arguments switch
        {
            [var text] when text.Contains("%[", StringComparison.Ordinal) => new ComputedBackendAction(call.ValidateTemplate(text)),
            [var backend] => new UseBackendAction(backend),
            _ => null,
        });

    public override ActionTraits Traits => ActionTraits.SelectsBackend;

    public override IEnumerable<string> ListBackends() => [Backend];

    private protected override CompiledAction Compile(HttpRule rule, RuleEnvironment environment) =>
        new Compiled(environment.GetBackend(Backend));

    private sealed class Compiled(IRuleBackend selected) : CompiledAction
    {
        public override bool TryApply(MessageChanges changes, scoped in MessageView message, ref RuleCursor cursor)
        {
            cursor.Backend ??= selected;
            if (!cursor.IsDisputed)
                changes.Disputes?.Settle(selected);
            return true;
        }

        public override void Dispute(MessageChanges changes, scoped in MessageView message, bool matches, bool hasBackend) =>
            changes.BeginDispute().AddBackend(selected, matches, hasBackend);

        public override bool Admits(scoped in MessageView connection, ref IRuleBackend? backend)
        {
            backend ??= selected;
            return true;
        }
    }
}
