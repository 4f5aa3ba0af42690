using HaActors.Net.Model;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Actions;

/// <summary>Replaces the path. Parameters after a question mark come before the request's own.</summary>
public sealed record SetPathAction(string Path) : RuleAction
{
    public static ActionKeyword Keyword { get; } = new(
        "set-path TEXT",
        "Replaces the path and keeps the query; TEXT may end with ?PARAMETERS to add.",
        "set-path /v2%[path]",
        Requests,
        call => call.Arguments is [var text] ? new SetPathAction(Validate(call.ValidateTemplate(text))) : null);

    public override ActionTraits Traits => ActionTraits.RewritesPath;

    public override TextFormat ParseText() => TextFormat.Parse(Path);

    private protected override CompiledAction Compile(HttpRule rule, RuleEnvironment environment) => CompiledAction.Edit(
        ParseText().SplitTarget(), static (target, changes, scoped in message) => changes.SetPath(target, message, null, message.Path));

    private static string Validate(string text) => text is ['/' or '%', ..] && TextFormat.IsUrlText(TextFormat.Parse(text).Literal)
        ? text
        : throw new FormatException($"{text}: a path must start with a slash and be ASCII without spaces or #");
}
