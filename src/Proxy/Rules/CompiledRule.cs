using HaActors.Net.Model;

namespace HaActors.Proxy.Rules;

/// <summary>A rule compiled for one loop.</summary>
internal sealed class CompiledRule
{
    private readonly IndirectGuard? _indirectGuard;

    // For a guard that also sets variables or selects backends.
    private readonly CompiledCondition? _allReadings;

    public CompiledRule(HttpRule rule, RuleEnvironment environment)
        : this(rule, environment, CreateGeoIpGuard(rule, environment))
    {
    }

    private CompiledRule(HttpRule rule, RuleEnvironment environment, GeoIpGuard? geoIp)
    {
        GeoIp = geoIp;
        (Source, Action) = (rule, rule.Action);
        IsGuard = Action.Refuses;
        SelectsBackend = Action.Has(ActionTraits.SelectsBackend);
        var decidesAccess = IsGuard || Action.Has(ActionTraits.Exempts) || Action.Counter is not null;
        if (rule.When is { } when)
        {
            When = decidesAccess
                ? GuardCondition.Compile(when, environment, Action.Has(ActionTraits.Exempts), isLimit: Action.Counter is not null)
                : CompiledCondition.Compile(when, environment);
            if (Action.Has(ActionTraits.Edits) && GuardCondition.ReadsPath(when))
                _allReadings = GuardCondition.Compile(when, environment, isException: true);
            else if (Action.Has(ActionTraits.SetsVariable | ActionTraits.SelectsBackend) && GuardCondition.ReadsPath(when))
                _indirectGuard = new IndirectGuard(when, When, environment);
        }

        ReadsPath = Action.Has(ActionTraits.ReadsPath) || (decidesAccess && GuardCondition.ReadsPath(rule.When));
        GuardsPath = Action.Has(ActionTraits.ReadsPath) || (ReadsPath && GuardCondition.ReadsPath(rule.When, TestRole.Guard));
        Compiled = ((IRuleAction)Action).Compile(rule, environment);
        Lists = environment.Lists;
    }

    public HttpRule Source { get; }

    public CompiledCondition? When { get; }

    /// <summary>Null unless the rule decides about access by country or autonomous system.</summary>
    public GeoIpGuard? GeoIp { get; }

    public HttpAction Action { get; }

    public CompiledAction Compiled { get; }

    public bool SelectsBackend { get; }

    /// <summary>Those of the rule's loop.</summary>
    public ListSlots Lists { get; }

    /// <summary>See <see cref="HttpAction.Refuses"/>.</summary>
    public bool IsGuard { get; }

    /// <summary>True if it decides about access by the path.</summary>
    public bool ReadsPath { get; }

    /// <summary>True if it does so other than by an exception.</summary>
    public bool GuardsPath { get; }

    public RuleTraits Traits => (IsGuard ? RuleTraits.Guard : 0) | (ReadsPath ? RuleTraits.PathGuard : 0)
        | (IsGuard && !Source.IsMandatory ? RuleTraits.WrittenGuard : 0)
        | (Action.Has(ActionTraits.RewritesPath) && !Source.IsMandatory ? RuleTraits.Rewrite : 0);

    /// <param name="isDisputed">See <see cref="IndirectGuard"/>.</param>
    public bool Matches(in MessageView message, out bool isDisputed)
    {
        if (_indirectGuard is not null)
            return _indirectGuard.Matches(message, out isDisputed);
        var matches = When is null || When.Evaluate(message);
        isDisputed = matches && _allReadings?.Evaluate(message) == false;
        return matches;
    }

    private static GeoIpGuard? CreateGeoIpGuard(HttpRule rule, RuleEnvironment environment)
    {
        if (GeoIpNeeds.Of(rule) == GeoIpKinds.None)
            return null;
        // It keeps the condition, so that it covers the same other names of a resource.
        var refusal = rule with { Action = environment.Routes.Unavailable, Description = "deny 503: a guard lacks its GeoIP file" };
        return new(environment.GeoIp, GeoIpNeeds.Of(rule.Action), new CompiledRule(refusal, environment, geoIp: null));
    }
}
