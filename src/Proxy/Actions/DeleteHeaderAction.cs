using HaActors.Net.Model;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Actions;

/// <summary>Removes all headers of this name.</summary>
public sealed record DeleteHeaderAction(string Name) : RuleAction
{
    public static ActionKeyword Keyword { get; } = new(
        "del-header NAME",
        "Removes all headers of this name.",
        "del-header Server",
        Messages,
        call => call.Arguments is [var name] ? new DeleteHeaderAction(call.ValidateHeader(name, allowsHost: false)) : null);

    public override string ReplacedHeader => Name;

    private protected override CompiledAction Compile(HttpRule rule, RuleEnvironment environment) => CompiledAction.Edit(
        new FieldTemplate(Name, ParseText()), static (header, changes, scoped in message) => changes.Delete(header, message));
}
