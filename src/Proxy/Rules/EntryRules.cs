using HaActors.Net.Model;

namespace HaActors.Proxy.Rules;

/// <summary>The rules of a site or of one of its paths in parts, so that a request can take each key from another entry.</summary>
internal sealed class EntryRules
{
    private readonly RuleSet _deny, _allow, _password, _token, _login, _ownGuards, _response, _backendGuards;

    /// <param name="whole">Shares its compiled rules.</param>
    public EntryRules(HttpPoolSettings settings, HttpRules whole, RuleEnvironment environment)
    {
        var route = settings.Route!;
        var own = Keys = route.Own!;
        var rules = environment.Routes.List(settings);
        _deny = Select((phase, _) => phase == RoutePhase.Deny);
        _allow = Select((phase, _) => phase == RoutePhase.Allow);
        _password = Select((phase, _) => phase == RoutePhase.Password);
        _token = Select((phase, _) => phase == RoutePhase.Token);
        _login = Select((phase, _) => phase == RoutePhase.Login);
        _ownGuards = SelectGuards(RoutePhase.OwnRules);
        _response = SelectGuards(RoutePhase.Target);
        _backendGuards = SelectGuards(RoutePhase.BackendRules);
        Forwarding = Select((phase, _) => phase == RoutePhase.Forwarding);
        RequestHeaders = new([.. route.RequestHeaders.Select(environment.Routes.ToRule)], environment, seesChanges: true);
        OwnRequestHeaders = new([.. own.RequestHeaders.Select(environment.Routes.ToRule)], environment, seesChanges: true);
        SiteRules = Select((phase, _) => phase is RoutePhase.InheritedRules or RoutePhase.OwnRules);
        Edits = Select(IsEdit, RulePart.Edits);
        Target = Select((phase, _) => phase >= RoutePhase.Target);
        OwnHeaders = SiteHeaders.CreateIfAny(own.Headers);
        SiteResponseRules = whole.ResponseRules.Where(i => i < own.SiteResponseRuleCount);
        OwnResponseRules = whole.ResponseRules.Where(i => i >= own.InheritedResponseRuleCount && i < own.SiteResponseRuleCount);
        BackendResponseRules = whole.ResponseRules.Where(i => i >= own.SiteResponseRuleCount);
        ReachesServers = route.Target == RouteTarget.Servers;

        RuleSet Select(Func<RoutePhase, HttpRule, bool> isKept, RulePart part = RulePart.Whole) =>
            whole.Rules.Where(i => isKept(rules[i].Phase, rules[i].Rule), part);

        static bool IsEdit(RoutePhase phase, HttpRule rule) => rule.Action.Has(ActionTraits.Exempts | ActionTraits.SetsVariable)
            ? phase is RoutePhase.InheritedRules or RoutePhase.OwnRules
            : phase == RoutePhase.OwnRules && (!rule.DecidesAccess || rule.Action.Has(ActionTraits.Edits));

        // An earlier rule may admit the request, or set a variable.
        RuleSet SelectGuards(RoutePhase last) => Select(
            (phase, rule) => (phase is RoutePhase.InheritedRules or RoutePhase.OwnRules || phase == last) && rule.DecidesAccess,
            RulePart.Guards);
    }

    public OwnKeys Keys { get; }

    public bool ReachesServers { get; }

    public RuleSet Forwarding { get; }

    /// <summary>Including those of the enclosing levels.</summary>
    public RuleSet RequestHeaders { get; }

    public RuleSet OwnRequestHeaders { get; }

    /// <summary>The <c>rules</c> of the enclosing levels, and then its own.</summary>
    public RuleSet SiteRules { get; }

    /// <summary>Its own rules that edit a request, and all that decide whether those apply. They never wait.</summary>
    public RuleSet Edits { get; }

    /// <summary><c>strip-prefix</c>, the target, and the rules of the backend.</summary>
    public RuleSet Target { get; }

    public SiteHeaders? OwnHeaders { get; }

    /// <summary>The <c>response-rules</c> of the enclosing levels, and then its own.</summary>
    public RuleSet SiteResponseRules { get; }

    public RuleSet OwnResponseRules { get; }

    public RuleSet BackendResponseRules { get; }

    /// <param name="kind">A single one that the entry sets.</param>
    public RuleSet GetGuard(GuardKinds kind) => kind switch
    {
        GuardKinds.Deny => _deny,
        GuardKinds.Allow => _allow,
        GuardKinds.Password => _password,
        GuardKinds.Token => _token,
        GuardKinds.Login => _login,
        GuardKinds.Rules => _ownGuards,
        GuardKinds.Response => _response,
        GuardKinds.BackendRules or GuardKinds.NamedRules => _backendGuards,
        _ => throw new ArgumentOutOfRangeException(nameof(kind), kind, null),
    };
}
