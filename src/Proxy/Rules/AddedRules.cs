using HaActors.Net.Model;

namespace HaActors.Proxy.Rules;

/// <summary>The <see cref="AddedKeys"/> of a path, compiled for the requests of other paths. Its guards run separately.</summary>
internal sealed class AddedRules(HttpPoolSettings settings, AddedKeys keys, RuleEnvironment environment)
{
    public AddedKeys Keys => keys;

    public SiteHeaders? Headers { get; } = SiteHeaders.CreateIfAny(keys.Headers, environment);

    public RuleSet RequestHeaders { get; } = new([.. keys.RequestHeaders.Select(RouteRules.ToRule)], environment, seesChanges: true);

    /// <summary>Its own rules that edit a request, and all that decide whether those apply.</summary>
    public RuleSet Rules { get; } = new(
        [
            .. settings.Rules.Take(settings.Route!.SiteRuleCount).Where((rule, i) =>
                rule.Action is HttpAction.Allow or HttpAction.SetVariable || (i >= keys.InheritedRuleCount && !RouteRules.IsGuard(rule))),
        ],
        environment,
        seesChanges: true);

    public RuleSet ResponseRules { get; } =
        new([.. settings.ResponseRules.Skip(keys.InheritedResponseRuleCount).Take(keys.ResponseRuleCount)], environment, seesChanges: true);
}
