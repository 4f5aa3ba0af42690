using HaActors.Net.Model;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Actions;

/// <summary>Replaces all headers of this name with one header.</summary>
public sealed record SetHeaderAction(string Name, string Value) : RuleAction
{
    public static ActionKeyword Keyword { get; } = new(
        "set-header NAME TEXT",
        "Replaces all headers of this name with one.",
        "set-header X-Real-IP %[src]",
        Messages,
        call => call.Arguments is [var name, var text]
            ? new SetHeaderAction(call.ValidateHeader(name), call.ValidateTemplate(text))
            : null);

    public override string ReplacedHeader => Name;

    public override IEnumerable<string> ListIdentityHeaders() => HttpRule.ContainsUser(Value) ? [Name] : [];

    public override TextFormat ParseText() => TextFormat.Parse(Value);

    private protected override CompiledAction Compile(HttpRule rule, RuleEnvironment environment) => CompiledAction.Edit(
        new FieldTemplate(Name, ParseText()), static (header, changes, scoped in message) => changes.Set(header, message));
}
