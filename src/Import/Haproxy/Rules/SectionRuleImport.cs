using System.Collections.Immutable;
using HaActors.Import.Haproxy.Acls;
using HaActors.Import.Haproxy.Syntax;

namespace HaActors.Import.Haproxy.Rules;

/// <summary>An imported rule that has not been written yet.</summary>
/// <param name="Text">The rule without its condition.</param>
/// <param name="When">The condition, which has no unknown parts.</param>
internal sealed record ImportedRule(string Text, Formula When, Statement At);

/// <summary>
/// Imports the rules of one section in the order in which HAProxy applies them. Conditions that cannot be imported fail closed: a client
/// that HAProxy might deny is denied, and a header that must not be forged is deleted.
/// </summary>
/// <param name="backend">The backend's name; empty for a frontend.</param>
internal sealed class SectionRuleImport(HaproxySection section, FrontendFacts facts, string backend, ImportWarnings warnings)
{
    private readonly SectionAcls _acls = new(section, new AclCriterionImport(facts, backend, isResponse: false));
    private readonly SectionAcls _guardAcls = new(section, new AclCriterionImport(facts, backend, isResponse: false) { IsGuard = true });
    private readonly SectionAcls _routeAcls = new(section, new AclCriterionImport(facts, backend, isResponse: false) { IsRoute = true });
    private readonly FormatImport _format = new(section, facts, backend, isResponse: false);
    private readonly Dictionary<string, Formula> _tracked = [];
    private Formula _allowed = Formula.False;
    private Formula _served = Formula.False;
    private ProxySenderImport? _peerRules;      // set while the rules see the sender of a PROXY header
    private bool _canEmitAllow;
    private bool _isConnectionStage;

    public List<ImportedRule> Rules { get; } = [];

    /// <summary>The frontend's rules that are applied to a new connection, before its first request.</summary>
    public List<ImportedRule> ConnectionRules { get; } = [];

    /// <summary>
    /// The access-control line that could not be imported and so causes the frontend to be closed; null if there is none.
    /// </summary>
    public Statement? ClosedBy { get; private set; }

    public List<ImportedLimit> Limits { get; } = [];

    public SectionAcls Acls => _routeAcls;

    /// <summary>True if the caller appends rules that an <c>allow</c> must not skip.</summary>
    public bool HasLaterRules { get; init; }

    /// <summary>
    /// True for a TCP frontend with a backend in mode http. HAProxy applies the frontend's HTTP rules to connections that reach that
    /// backend.
    /// </summary>
    public bool HasHttpBackend { get; init; }

    public void Read()
    {
        facts.Rates.GeneralCounters.Report(section, warnings);
        facts.Rates.KeyedLines.UnionWith(section.Lines.Where(IsExactKeyedLine));
        _isConnectionStage = backend.Length == 0;
        foreach (var line in section.Lines.Where(IsUnsupportedGuard))
        {
            var unknown = new Formula.Unknown(line.Keyword, IdentifiesClient: true) { Reason = "this restriction is not supported" };
            AddDenyRule(line, new ImportedAction(ActionKind.Guard, "deny 503"), unknown);
        }

        foreach (var stage in new[] { "connection", "session", "content" })
        {
            _allowed = Formula.False;
            _isConnectionStage = backend.Length == 0 && (stage != "content" || !facts.IsHttp);
            _peerRules = stage == "connection" && backend.Length == 0 && facts.ProxySenders is not null ? new() : null;
            foreach (var line in section.Lines.Where(line => line.Keyword == "tcp-request" && line[1] == stage))
                ImportRule(line, NormalizeConnectionAction(line.WordsFrom(2)));
            WriteProxySenders();
        }

        // The remaining rule types need mode http.
        if (!section.IsHttp)
            return;
        (_allowed, _isConnectionStage) = (Formula.False, false);

        // In HaActors, allow skips all later rules. In HAProxy it skips only the later rules with the same keyword, such as http-request.
        _canEmitAllow = !HasLaterRules
            && !section.Lines.Any(line => line.Words is ["redirect", ..] or ["compression", "offload"] or [_, "use-service", ..]);
        var limits = new LimitImport(section, facts.Rates, _guardAcls);
        foreach (var line in section.LinesOf("http-request"))
        {
            if (backend.Length == 0 && limits.TryRead(line) is { } limit)
                Limits.Add(limit);
            else
                ImportRule(line, line.WordsFrom(1));
        }

        if (backend.Length == 0 && facts.IsHttp && section.Stats is var (uri, statsBackend, at))
            AddUseBackendRule(at, statsBackend, StatsCondition(uri, at));
        (_allowed, _canEmitAllow) = (_served, false);

        // Unlike http-request redirect, the redirect keyword treats its target as literal text, not as a log format.
        foreach (var line in section.LinesOf("redirect"))
        {
            ImportRule(
                line, [.. line.Words.Select((word, i) => i > 0 && line[i - 1] is "location" or "prefix" ? word.Replace("%", "%%") : word)]);
        }
    }

    public static Formula StatsCondition(string uri, Statement at) => Formula.And(
        Formula.AclTest.Create("stats", [new AclLine("url-beg", false, [uri])], at),
        Formula.AclTest.Create("stats-method", [new AclLine("method", false, ["GET", "HEAD", "POST"])], at));

    private void WriteProxySenders()
    {
        if (_peerRules?.FirstGuard is not { } guard)
            return;
        if (_peerRules.TryList() is { } senders)
            facts.ProxySenders!.AddRange(senders);
        else
            AddDenyRule(guard, new ImportedAction(ActionKind.Guard, "reject"), _peerRules.Unsupported);
    }

    /// <summary>True if the line may deny access in a way that no request rule can express.</summary>
    private bool IsUnsupportedGuard(Statement line) => line.Words switch
    {
        ["mode", not ("http" or "tcp"), ..] => true,
        ["tcp-response", "content", ..] =>
            ClassifyAction(NormalizeConnectionAction(line.WordsFrom(2)), isResponse: true) == ActionKind.Guard,
        ["tcp-request", not ("connection" or "session" or "content" or "inspect-delay"), ..] => true,
        ["filter", var name, ..] => name.StartsWith("lua.", StringComparison.Ordinal),
        ["ssl-f-use", ..] => AcmeOptions.RemoveFrom(line.Words) is not ([_, "crt", _] or [_, "crt", _, "alpn", _]),
        ["option", "checkcache"] => section.IsHttp,
        ["option", "http-restrict-req-hdr-names", not "preserve"] => section.IsHttp || HasHttpBackend,
        ["http-response" or "http-after-response", ..] =>
            (section.IsHttp || HasHttpBackend) && ClassifyAction(line.WordsFrom(1), isResponse: true) == ActionKind.Guard
            && ResponseRuleImport.FindDispensableGuard(line, new(section, new(facts, backend, isResponse: true))) is null
            && ResponseRuleImport.TryReadReturn(line, section, facts, backend) is null,
        ["http-request", ..] =>
            HasHttpBackend
            && ClassifyAction(line.WordsFrom(1), isResponse: false) is ActionKind.Guard or ActionKind.Answer or ActionKind.Serve,
        ["redirect", ..] => HasHttpBackend,
        _ => false,
    };

    private bool IsExactKeyedLine(Statement line)
    {
        var (action, condition) = SplitCondition(line.WordsFrom(line.Keyword == "tcp-request" ? 2 : 1));
        return line.Keyword is "tcp-request" or "http-request" && ToKeyedRule(line, action) is not null
            && _guardAcls.ParseIfOrUnless(condition, line).IsExact;
    }

    private string? ToKeyedRule(Statement line, ImmutableArray<string> action) =>
        facts.IsHttp && action is [_, _] or [_, _, "table", _] && facts.Rates.IsKeyed(line)
        && TableKeyOf(action).Translate(action[1], _format) is { } key
            ? facts.Rates.ToKeyedRule(action, section.Name, key)
            : null;

    private TableKeyImport TableKeyOf(ImmutableArray<string> action) => new(facts.Rates.FindTableLine(action, section.Name));

    /// <param name="rule">An action and its optional condition.</param>
    private ActionKind ClassifyAction(ImmutableArray<string> rule, bool isResponse) =>
        ActionImport.Read(SplitCondition(rule).Action, _format, isResponse).Kind;

    /// <summary>Splits a rule into its action and its <c>if</c> or <c>unless</c> condition.</summary>
    public static (ImmutableArray<string> Action, ImmutableArray<string> When) SplitCondition(ImmutableArray<string> words)
    {
        var at = 0;
        while (at < words.Length && words[at] is not ("if" or "unless"))
            at++;
        return (words[..at], words[at..]);
    }

    /// <summary>Connection rules use "accept" where request rules use "allow".</summary>
    private static ImmutableArray<string> NormalizeConnectionAction(ImmutableArray<string> words) =>
        words is ["accept", .. var rest] ? ["allow", .. rest] : words;

    private void ImportRule(Statement line, ImmutableArray<string> words)
    {
        var (action, condition) = SplitCondition(words);
        line.Consume();
        var keyed = ToKeyedRule(line, action);
        if (keyed is not null)
            TableKeyOf(action).ReportLength(action[1], warnings);
        var imported = facts.IsHttp && (keyed ?? facts.Rates.ToRequestRule(action, section.Name)) is { } counts
            ? new ImportedAction(ActionKind.Change, counts)
            : ActionImport.Read(action, _format, isResponse: false);
        var acls = imported.Kind switch { ActionKind.Guard or ActionKind.Allow => _guardAcls, ActionKind.Change => _acls, _ => _routeAcls };
        var when = acls.ParseIfOrUnless(condition, line);
        if (line[1] is "connection" or "session" && when.Acls.SelectMany(acl => acl.Lines).Any(test => test.ReadsContent))
            when = new Formula.Unknown(line[1], IdentifiesClient: true) { Reason = "the client's data is not available at this stage" };
        (imported, when) = BasicAuthImport.TryRead(line, section, facts, backend) ?? (imported, when);
        var full = Formula.And(Formula.Not(_allowed), when);
        warnings.SetCause(line, full.UnknownCause);
        warnings.SetCause(line, imported.Cause);
        if (_peerRules is not null && imported.Kind == ActionKind.Guard && full.Acls.Any())
        {
            _peerRules.AddGuard(line, full);
            return;
        }

        if (_peerRules is not null && imported.Kind is not (ActionKind.Allow or ActionKind.Guard))
            ProxySenderImport.ReportOther(line, full, warnings);
        if (action is [var name, ..] && name.StartsWith("track-sc", StringComparison.Ordinal))
            full = ExcludeTracked(name, full, keyed is null ? Formula.True : FindKeyCondition(action, line));
        // An earlier rule that sets a part of the key may have been dropped.
        if (keyed is null || !full.IsExact || facts.StaleSamples.Overlaps(StaleSample.PartsCopiedBy(["set-var(key)", action[1]])))
            facts.Rates.KeyedLines.Remove(line);
        if (action is [var track, ..] && track.StartsWith("track-sc", StringComparison.Ordinal) && full != Formula.False
            && facts.Rates.FindTableThatMisses(line) is { } table)
        {
            warnings.AddLoss(
                line, $"rules that read the table {table} through another track-sc line miss these requests. Only supported lines with "
                + "the same counter number share a table.");
        }

        if (keyed is not null && !full.IsExact)
            imported = new ImportedAction(ActionKind.Cosmetic, "its condition is not supported. Rules that read this counter fail closed.");
        // A track action may also count connections, which needs another rule. In mode http, HAProxy's content and request rules count each
        // request as a connection.
        if (full != Formula.False && facts.Rates.ToConnectionRule(action, section.Name) is { } connections)
        {
            if (facts.IsHttp && !_isConnectionStage && full.IsExact)
                Rules.Add(new ImportedRule($"{connections} active", full, line));
            else if (backend.Length == 0 && full.IsExact && (_isConnectionStage || full == Formula.True))
                ConnectionRules.Add(new ImportedRule(connections, full, line));
            else
                facts.StaleSamples.Add(StaleSample.ConnectionCounter);
        }

        if (full == Formula.False || imported.Kind == ActionKind.Nothing)
            return;
        switch (imported.Kind)
        {
            case ActionKind.Allow when _canEmitAllow && when.IsExact:
                Rules.Add(new ImportedRule("allow", when, line));
                return;
            case ActionKind.Allow:
                _allowed = Formula.Or(_allowed, line.Keyword == "http-request" ? StoreInVariable(when, line) : when);
                return;
            case ActionKind.Serve when backend.Length == 0 && full.IsExact && facts.IsHttp:
                AddUseBackendRule(line, imported.Text, full);
                return;
            case ActionKind.Serve:
                AddDenyRule(line, new ImportedAction(ActionKind.Guard, "deny 503"), full);
                warnings.AddBlocker(line, "this route is closed. Scrape /metrics at admin.http.bind instead.");
                warnings.AddClosure(line, new Closure("these metrics are not served", IsTotal: false));
                return;
            case ActionKind.Cosmetic:
                warnings.AddCosmetic(line, $"not imported: {imported.Text}");
                return;
            case ActionKind.Ineffective:
                warnings.AddNeedsAction(line, imported.Text);
                return;
            case ActionKind.Missing:
                warnings.AddLoss(line, $"not imported: {imported.Text}", IsHarmless(action));
                if (action is ["set-src", ..] && facts.IsHttp)
                    TrustedProxyAdvice.Add(line, when, warnings);
                MarkDropped(action);
                return;
            case ActionKind.Guard:
            case ActionKind.Answer when full.Unknowns.Any(unknown => unknown.IdentifiesClient):
                AddDenyRule(line, imported, full);
                break;
            case ActionKind.Answer when !full.IsExact:
                warnings.AddBlocker(line, $"not imported: {full.UnknownReasons}.");
                return;
            case ActionKind.Answer:
                Rules.Add(new ImportedRule(imported.Text, full, line));
                break;
            default:
                // If a rule reads what a dropped rule sets, its own result is unreliable too.
                if (!_guardAcls.ParseIfOrUnless(condition, line).IsExact || facts.StaleSamples.Overlaps(StaleSample.PartsCopiedBy(action)))
                    facts.StaleSamples.UnionWith(StaleSample.PartsWrittenBy(action));
                AddModifyRule(line, imported, full, action);
                break;
        }

        if (imported.LossWarning is null || (_isConnectionStage && action is ["reject"]))
            return;
        var isReset = _isConnectionStage && action is ["silent-drop", ..];
        var loss = isReset ? "the connection is reset instead of being dropped silently." : imported.LossWarning;
        if (imported.ClosesRoute)
        {
            warnings.AddBlocker(line, loss);
            warnings.AddClosure(line, RefusedClients.OfGuardBeforeRoutes(section, full.Approximate(widen: true), _routeAcls));
        }
        else
        {
            warnings.AddLoss(line, loss, imported.IsLossHarmless || IsHarmless(action) || HarmlessActions.MeansOneHeader(line));
        }

        MarkDropped(action);
    }

    private bool IsHarmless(ImmutableArray<string> action) => HarmlessActions.Contain(action, section, facts.Variables);

    /// <summary>Only the first matching rule for a counter takes effect (HAProxy manual, track-sc0).</summary>
    /// <param name="hasKey">A rule whose key is missing leaves the counter to the next one.</param>
    private Formula ExcludeTracked(string counter, Formula when, Formula hasKey)
    {
        var earlier = _tracked.GetValueOrDefault(counter, Formula.False);
        _tracked[counter] = Formula.Or(earlier, Formula.And(when, hasKey));
        return Formula.And(when, Formula.Not(earlier));
    }

    /// <summary>A request has had a key if its rule has counted it.</summary>
    private Formula FindKeyCondition(ImmutableArray<string> action, Statement line) =>
        TableKeyOf(action).MayBeMissing(Sample.Parse(action[1])!)
            ? Formula.AclTest.Create("tracked", [new AclLine(facts.Rates.TrackedRateOf(action, section.Name), false, ["gt", "0"])], line)
            : Formula.True;

    private void AddUseBackendRule(Statement line, string name, Formula when)
    {
        Rules.Add(new ImportedRule($"use-backend {facts.BackendName(name)}", when, line));
        (_allowed, _served) = (Formula.Or(_allowed, when), Formula.Or(_served, when));
    }

    /// <summary>
    /// Stores the result of an <c>allow</c> condition in a variable, because later rules may change the parts of the request that the
    /// condition tests.
    /// </summary>
    private Formula StoreInVariable(Formula when, Statement line)
    {
        if (!when.IsExact || when.Acls.SelectMany(acl => acl.Lines).All(test => test.Criterion is "src" or "method"))
            return when;
        var variable = backend.Length == 0 ? "allowed.frontend" : "allowed.backend";
        Rules.Add(new ImportedRule($"set-var {variable} 1", when, line));
        return Formula.AclTest.Create("allowed", [new AclLine($"var({variable})", false, [])], line);
    }

    private void AddDenyRule(Statement line, ImportedAction imported, Formula condition)
    {
        var bound = condition.Approximate(widen: true);
        // HAProxy counts the refusal of a quota as an error too.
        var isQuota = bound.Acls.SelectMany(acl => acl.Lines)
            .Any(test => test.Criterion.StartsWith("tracked-rate(", StringComparison.Ordinal));
        if (isQuota && imported.Text == "deny 429" && facts.Rates.CountsErrors)
            imported = imported with { Text = "deny 429 as-error" };
        // If the imported rule would deny all clients of a frontend, close the frontend instead. In a backend, keep the rule, which then
        // denies all requests.
        if (condition.IsExact || bound != Formula.True || backend.Length > 0)
        {
            (_isConnectionStage ? ConnectionRules : Rules).Add(
                new ImportedRule(_isConnectionStage ? "reject" : imported.Text, bound, line));
        }
        else
        {
            ClosedBy ??= line;
        }

        if (condition.IsExact)
            return;
        var effect = bound != Formula.True ? "The route is closed to every client that the rule might match."
            : backend.Length > 0 ? "The backend is closed: it denies all requests."
            : ClosedFrontend.Notice;
        warnings.AddBlocker(line, $"{condition.UnknownReasons}. {effect}");
        // ClosedFrontend reports the line that closes a frontend.
        if (line != ClosedBy)
            warnings.AddClosure(line, RefusedClients.OfGuardBeforeRoutes(section, condition, _routeAcls));
    }

    private void AddModifyRule(Statement line, ImportedAction imported, Formula condition, ImmutableArray<string> action)
    {
        if (!facts.IsHttp && !section.IsHttp)
        {
            warnings.AddLoss(line, "not imported: this action needs mode http.", IsHarmless(action));
            MarkDropped(action);
            return;
        }

        if (condition.IsExact)
        {
            Rules.Add(new ImportedRule(imported.Text, condition, line));
            if (PathActionImport.IsRewrite(action[0]))
                facts.StaleSamples.Add(StaleSample.OriginalUri);
            return;
        }

        var isHeader = action is ["set-header" or "del-header", var header, ..]
            && !header.Equals("Host", StringComparison.OrdinalIgnoreCase);
        warnings.AddLoss(line,
            $"not imported: {condition.UnknownReasons}.{(isHeader ? " The header is deleted to prevent forgery." : "")}",
            IsHarmless(action));
        if (isHeader)
            Rules.Add(new ImportedRule($"del-header {action[1]}", condition.Approximate(widen: true), line));
        MarkDropped(action);
    }

    /// <summary>
    /// Records the samples and variables that an unsupported rule would have set, so that conditions on them are treated as untranslatable.
    /// </summary>
    private void MarkDropped(ImmutableArray<string> action)
    {
        facts.StaleSamples.UnionWith(StaleSample.PartsWrittenBy(action));
        if (action is [var name, ..] && name.Contains("set-var", StringComparison.Ordinal))
            facts.Variables.MarkUnsupported(ImportedVariables.NameOf(name));
    }
}
