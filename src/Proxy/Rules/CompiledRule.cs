using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Limits;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Limits;
using HaActors.Proxy.Matching;

namespace HaActors.Proxy.Rules;

/// <summary>A rule compiled for one loop.</summary>
internal sealed class CompiledRule
{
    private readonly IndirectGuard? _indirectGuard;

    public CompiledRule(HttpRule rule, RuleEnvironment environment)
    {
        (Source, Action) = (rule, rule.Action);
        IsGuard = Refuses(rule.Action);
        var decidesAccess = IsGuard || rule.Action is HttpAction.Allow or HttpAction.Track or HttpAction.TrackKey;
        if (rule.When is { } when)
        {
            When = decidesAccess
                ? GuardCondition.Compile(when, environment, isException: rule.Action is HttpAction.Allow)
                : CompiledCondition.Compile(when, environment);
            if (rule.Action is HttpAction.SetVariable or HttpAction.UseBackend && GuardCondition.ReadsPath(when))
                _indirectGuard = new IndirectGuard(when, When, environment);
        }

        ReadsPath = decidesAccess && GuardCondition.ReadsPath(rule.When);
        GuardsPath = ReadsPath && GuardCondition.ReadsPath(rule.When, TestRole.Guard);
        var (name, _) = GetNameAndText(rule.Action);
        Name = Encoding.ASCII.GetBytes(name);
        LowerName = Encoding.ASCII.GetBytes(name.ToLowerInvariant());
        Field = FieldNames.Identify(Name);
        Text = ParseText(rule.Action);
        if (rule.Action is HttpAction.SetVariable)
            Text = Text.AsVariable();
        else if (rule.Action is HttpAction.SetQuery)
            Query = Text.AsQuery();
        else if (rule.Action is HttpAction.SetPath or HttpAction.ReplacePath)
            (Text, Query) = Text.SplitTarget();
        Backend = rule.Action is HttpAction.UseBackend use ? environment.GetBackend(use.Backend) : null;
        Pattern = rule.Action switch
        {
            HttpAction.ReplacePath path => new CapturePattern(path.Regex),
            HttpAction.ReplaceHeader header => new CapturePattern(header.Regex),
            _ => null,
        };
        Rates = rule.Action is HttpAction.Track track ? environment.Rates.GetRates(track.Table, track.Period) : null;
        ConnectionCounts = rule.Action is HttpAction.Track connections ? environment.Rates.GetConnectionCounts(connections.Table) : null;
        if (rule.Action is HttpAction.TrackKey keyed)
            (Rates, Key) = (environment.Rates.GetRates(keyed.Table, keyed.Period, hasHashes: true), new TextKey(keyed.Key));
        LoginBackend = rule.Action is HttpAction.ForwardAuth login ? environment.GetBackend(login.Backend) : null;
        Response = LocalResponses.Serialize(rule.Action);
        Lists = environment.Lists;
        Quotas = [.. rule.Quotas()];
    }

    public HttpRule Source { get; }

    public CompiledCondition? When { get; }

    public HttpAction Action { get; }

    public byte[] Name { get; }

    public byte[] LowerName { get; }

    public FieldName Field { get; }

    public TextFormat Text { get; }

    /// <summary>The query that the rule sets, or null.</summary>
    public TextFormat? Query { get; }

    public IRuleBackend? Backend { get; }

    /// <summary>For replace rules: the pattern that the path or value must match.</summary>
    public CapturePattern? Pattern { get; }

    /// <summary>For tracking rules: the table of rates.</summary>
    public RateTable? Rates { get; }

    /// <summary>For <see cref="HttpAction.TrackKey"/>.</summary>
    public TextKey? Key { get; }

    /// <summary>For tracking rules: the table of open connections.</summary>
    public OpenConnections? ConnectionCounts { get; }

    /// <summary>For <see cref="HttpAction.ForwardAuth"/>: the service.</summary>
    public IRuleBackend? LoginBackend { get; }

    /// <summary>For rules with a fixed response: the response head, followed by the body unless the body comes from a file.</summary>
    public byte[] Response { get; }

    /// <summary>Those of the rule's loop.</summary>
    public ListSlots Lists { get; }

    /// <summary>True if it refuses a request or requires a login. Redirects are left out, because sites redirect /a.html to /a.</summary>
    public bool IsGuard { get; }

    /// <summary>True if it decides about access by the path.</summary>
    public bool ReadsPath { get; }

    /// <summary>True if it does so other than by an exception.</summary>
    public bool GuardsPath { get; }

    public RuleTraits Traits => (IsGuard ? RuleTraits.Guard : 0) | (ReadsPath ? RuleTraits.PathGuard : 0)
        | (IsGuard && !Source.IsMandatory ? RuleTraits.WrittenGuard : 0)
        | (Action is HttpAction.SetPath or HttpAction.ReplacePath && !Source.IsMandatory ? RuleTraits.Rewrite : 0);

    /// <summary>See <see cref="HttpRule.Quotas"/>.</summary>
    public HttpCondition.TrackedRate[] Quotas { get; }

    /// <param name="isDisputed">See <see cref="IndirectGuard"/>.</param>
    public bool Matches(in MessageView message, out bool isDisputed)
    {
        if (_indirectGuard is not null)
            return _indirectGuard.Matches(message, out isDisputed);
        isDisputed = false;
        return When is null || When.Evaluate(message);
    }

    /// <summary>For tracking rules: counts the client in <see cref="Rates"/>.</summary>
    public void CountRate(scoped in MessageView message)
    {
        var source = message.Source;
        if (message.Client.Trace is { } trace)
            trace.Count(Rates!);
        else
            Rates!.Add(AddressRanges.ToUInt128(source.AddressBytes), message.Now);
    }

    /// <inheritdoc cref="IsGuard"/>
    public static bool Refuses(HttpAction action) => action is HttpAction.Deny or HttpAction.BasicAuth or HttpAction.ForwardAuth
        or HttpAction.Return { Status: >= 400 } or HttpAction.ReturnFile { Head.Status: >= 400 };

    /// <summary>Parses the text with placeholders that an action has; empty if it has none.</summary>
    public static TextFormat ParseText(HttpAction action) =>
        TextFormat.Parse(GetNameAndText(action).Text, hasGroups: action is HttpAction.ReplacePath or HttpAction.ReplaceHeader);

    private static (string Name, string Text) GetNameAndText(HttpAction action) => action switch
    {
        HttpAction.SetHeader set => (set.Name, set.Value),
        HttpAction.AddHeader add => (add.Name, add.Value),
        HttpAction.ReplaceHeader replace => (replace.Name, replace.With),
        HttpAction.DeleteHeader delete => (delete.Name, ""),
        HttpAction.SetVariable variable => (variable.Name, variable.Value),
        HttpAction.TrackKey track => ("", track.Key),
        HttpAction.SetPath path => ("", path.Path),
        HttpAction.ReplacePath replace => ("", replace.With),
        HttpAction.SetQuery query => ("", query.Query),
        HttpAction.Redirect redirect => ("", redirect.Location),
        HttpAction.Return { Template: { } template } => ("", template),
        HttpAction.RedirectToHttps => ("", "%[uri]"),
        _ => ("", ""),
    };
}
