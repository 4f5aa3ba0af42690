using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Actions;
using HaActors.Proxy.Pipeline;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Guards;

/// <summary>Whose rules a <see cref="RuleStage"/> runs.</summary>
internal enum RuleOwner
{
    Frontend,
    Backend,
}

/// <summary>Runs request and response rules. An authentication rule may suspend the request, which continues at the next rule.</summary>
/// <param name="replay">
/// Set for the guards of a file. They run after the rules that edit a request, so their logins take the headers from a replay.
/// </param>
internal sealed class RuleStage(RuleOwner owner, RequestReplay? replay = null)
    : RequestStage(owner == RuleOwner.Frontend ? "frontend-rules" : "backend-rules")
{
    public override StageResult OnRequest(RequestContext request) =>
        RulesOf(request)?.Rules is { IsEmpty: false } rules ? Apply(rules, request) : StageResult.Continue;

    public override bool OnSubresponse(RequestContext request, ResponseHead head, ReadOnlySpan<byte> bytes) =>
        ((CompiledLogin)request.PendingLogin!.Compiled).OnSubresponse(request, head, bytes);

    public override void OnResponse(RequestContext request, ref ResponseEditor response)
    {
        if (RulesOf(request)?.ResponseRules is { IsEmpty: false } rules)
            Apply(rules, request, ref response);
    }

    public static void Apply(RuleSet rules, RequestContext request, ref ResponseEditor response)
    {
        if (response.IsReplaced)
            return;
        var changes = response.Changes ??= request.BeginResponseChanges();
        var view = new MessageView(response.Bytes, response.Head, null, response.Head.Status, request.Client, rules.VisibleChanges(changes))
        {
            State = request,
        };
        var cursor = default(RuleCursor);
        while (!response.IsReplaced && rules.Apply(changes, view, ref cursor) is { } rule)
        {
            response.IsReplaced = !response.Head.IsInterim && !request.IsReplay;
            if (response.IsReplaced)
                ReplaceResponse(rule, request, view);
        }
    }

    /// <summary>Always responds with a message. An error page would count as a failure of the proxy.</summary>
    private static void ReplaceResponse(CompiledRule rule, RequestContext request, scoped in MessageView view)
    {
        Respond(rule, request, view);
        if (request.Response is not { Kind: LocalResponseKind.ErrorPage, Status: var status })
            return;
        var page = request.Http.GetErrorPage(status, request.Backend);
        var writer = new HeadWriter(request.Memory.HeadBuffer);
        ErrorResponses.WriteWithoutClose(ref writer, page.IsEmpty ? ErrorResponses.GetBuiltIn(status) : page);
        request.Respond(writer.Written);
    }

    private HttpRules? RulesOf(RequestContext request) => owner == RuleOwner.Frontend ? request.Http : request.BackendRules;

    /// <summary>Runs a set of rules from the request's cursor on, and rewinds the cursor at its end.</summary>
    public StageResult Apply(RuleSet rules, RequestContext request)
    {
        if (request.PendingLogin is not null)
            return RejectLogin(request);
        var view = request.View(rules.VisibleChanges(request.Changes));
        while (rules.Apply(request.Changes, view, ref request.Rules) is { } rule)
        {
            if (request.Changes.Failed && rule.Compiled is not CompiledResponse { IsSafeAfterFailure: true })
                break;
            var result = request.IsReplay ? PerformInReplay(rule, request, view) : PerformInOrder(rule, request, view);
            if (result != StageResult.Continue)
                return result;
        }

        // A backend that a frontend's rule has selected stays.
        request.Rules = new RuleCursor { Backend = request.Rules.Backend, WasAllowed = request.Rules.IsAllowed };
        return request.Changes.Failed ? request.Fail(500, CompiledResponse.RewriteFailed) : StageResult.Continue;
    }

    /// <summary>For a resumed request that still has its pending login, which only a success clears.</summary>
    public static StageResult RejectLogin(RequestContext request) => ((CompiledLogin)request.PendingLogin!.Compiled).Reject(request);

    /// <summary>Each path has its own compiled copy of the rules that it inherits.</summary>
    private static bool HasPassed(RequestContext request, CompiledRule rule)
    {
        foreach (var passed in request.Logins)
        {
            if (passed.Action == rule.Action && passed.Source.Description == rule.Source.Description)
                return true;
        }

        return false;
    }

    /// <summary>The access keys of entries are left out, because they apply without a replay.</summary>
    private static bool GuardsOriginal(CompiledRule rule, RequestContext copy) => rule is { IsGuard: true, Source.IsMandatory: false }
        && copy.NameKind switch
        {
            NameKind.None => false,
            NameKind.Alias => rule.GuardsPath || !HasMet(copy.Original!, rule),
            NameKind.Page => rule.ReadsPath,
            _ => true,
        };

    /// <summary>True if the request's own path has a rule too, and so has passed it or is exempt from it.</summary>
    private static bool HasMet(RequestContext request, CompiledRule rule)
    {
        foreach (var entry in request.Paths.Entries)
        {
            if (entry.Backend.Http?.Rules.Contains(rule) == true)
                return true;
        }

        return request.Http.Rules.Contains(rule) || request.BackendRules!.Rules.Contains(rule);
    }

    private StageResult PerformInOrder(CompiledRule rule, RequestContext request, scoped in MessageView view)
    {
        if (rule.Compiled is not CompiledLogin)
            return LimitStage.OnLogin(request) is var limited and not StageResult.Continue ? limited : Respond(rule, request, view);
        if (replay is null)
            return LogIn(rule, request, request, view);
        if (HasPassed(request, rule))
            return StageResult.Continue;
        var input = replay.BeginAtBackend(request);
        try
        {
            return LogIn(rule, request, input, input.View(input.Changes));
        }
        finally
        {
            input.Release();
        }
    }

    private static StageResult PerformInReplay(CompiledRule rule, RequestContext copy, scoped in MessageView view)
    {
        var request = copy.Original!;
        var applies = GuardsOriginal(rule, copy);
        if (applies)
            request.Client.Trace?.AddRule(rule.Source, hasBackend: true);
        if (rule.Compiled is not CompiledLogin)
            return applies ? Respond(rule, request, view) : StageResult.Continue;
        var result = applies && !HasPassed(request, rule) ? LogIn(rule, request, copy, view) : StageResult.Continue;
        RequestReplay.CopyIdentity(copy);
        return result;
    }

    /// <param name="input">Supplies the headers: the request itself, or a replay of it.</param>
    private static StageResult LogIn(CompiledRule rule, RequestContext request, RequestContext input, scoped in MessageView view)
    {
        request.HasLogin = true;
        if (request.Client.Trace is { IsPreview: true })
            return HasPassed(request, rule) ? StageResult.Continue : request.Fail(401, "a preview cannot log in");
        request.Logins.Add(rule);
        var login = (CompiledLogin)rule.Compiled;
        var result = request.Client.Trace is null ? login.LogIn(request, input, view) : login.Trace(request);
        if (result == StageResult.Suspend)
            request.PendingLogin = rule;
        return result;
    }

    private static StageResult Respond(CompiledRule rule, RequestContext request, scoped in MessageView view) =>
        ((CompiledResponse)rule.Compiled).Respond(request, view);
}
