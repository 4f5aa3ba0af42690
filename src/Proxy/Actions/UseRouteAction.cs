using HaActors.Net.Model;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Matching;
using HaActors.Proxy.Pipeline;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Actions;

/// <summary>Names the route whose servers get the request, if all guards admit it.</summary>
public sealed record UseRouteAction(string Name) : RuleAction
{
    public static ActionKeyword Keyword { get; } = new(
        "use-route TEXT",
        "Selects one of the routes of a site or path; the first name that is not empty wins, and later rules still run.",
        "use-route %[hdr(X-Tenant),map(/etc/haactors/sites.map)]",
        [RuleKind.BackendRequest],
        call => call.Arguments is [var name] ? new UseRouteAction(call.ValidateTemplate(name)) : null);

    public override ActionTraits Traits => ActionTraits.SelectsBackend;

    public bool IsComputed => Name.Contains("%[", StringComparison.Ordinal);

    public override TextFormat ParseText() => TextFormat.Parse(Name);

    private protected override CompiledAction Compile(HttpRule rule, RuleEnvironment environment) =>
        CompiledAction.Edit((Format: ParseText(), Buffer: environment.ActionBuffer), static (state, _, scoped in message) =>
        {
            var name = new HeadWriter(state.Buffer);
            state.Format.Write(ref name, message, form: UriForm.Normalized);
            if (message.State is RequestContext request)
                RouteNames.Select(request, name.Overflowed ? "?"u8 : name.Written);
        });
}
