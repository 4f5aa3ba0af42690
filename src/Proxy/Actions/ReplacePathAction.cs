using HaActors.Net.Model;
using HaActors.Proxy.Matching;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Actions;

/// <summary>Like <see cref="SetPathAction"/>, if a regular expression matches in the path.</summary>
public sealed record ReplacePathAction(string Regex, string With) : RuleAction
{
    public static ActionKeyword Keyword { get; } = new(
        "replace-path REGEX TEXT",
        "Like set-path, if the expression matches in the path; \\1 to \\9 are the groups.",
        "replace-path ^/api/(.*) /\\1",
        Requests,
        call => call.Arguments switch
        {
            [_, ['?', ..] text] =>
                throw new FormatException($"{text}: needs a path before the query; write %[path]{text} to keep the path"),
            [_, var text] when !TextFormat.IsUrlText(text) =>
                throw new FormatException($"{text}: a path must be ASCII without spaces or #"),
            [var regex, var text] => new ReplacePathAction(CapturePattern.Validate(regex), call.ValidateTemplate(text, hasGroups: true)),
            _ => null,
        });

    public override ActionTraits Traits => ActionTraits.RewritesPath;

    public override TextFormat ParseText() => TextFormat.Parse(With, hasGroups: true);

    private protected override CompiledAction Compile(HttpRule rule, RuleEnvironment environment) => CompiledAction.Edit(
        (Pattern: new CapturePattern(Regex), Target: ParseText().SplitTarget()),
        static (own, changes, scoped in message) =>
        {
            // The original path comes first, so that capture groups keep escapes such as %2F.
            if (own.Pattern.Match(message.Path))
                changes.SetPath(own.Target, message, own.Pattern, message.Path);
            else if (message.Normalized.Differs && own.Pattern.Match(message.NormalizedPath))
                changes.SetPath(own.Target, message, own.Pattern, message.NormalizedPath);
        });
}
