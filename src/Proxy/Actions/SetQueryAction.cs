using HaActors.Net.Model;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Actions;

/// <summary>Replaces the query; the path stays.</summary>
public sealed record SetQueryAction(string Query) : RuleAction
{
    public static ActionKeyword Keyword { get; } = new(
        "set-query TEXT",
        "Replaces the query and keeps the path.",
        "set-query lang=en&%[query]",
        Requests,
        call => call.Arguments is [var text] ? new SetQueryAction(call.ValidateQuery(text)) : null);

    public override TextFormat ParseText() => TextFormat.Parse(Query);

    private protected override CompiledAction Compile(HttpRule rule, RuleEnvironment environment) =>
        CompiledAction.Edit(ParseText().AsQuery(), static (query, changes, scoped in message) => changes.SetQuery(query, message));
}
