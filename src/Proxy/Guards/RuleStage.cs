using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Frontends;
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
internal sealed class RuleStage(RuleOwner owner, PasswordChecks passwords, RequestReplay? replay = null)
    : RequestStage(owner == RuleOwner.Frontend ? "frontend-rules" : "backend-rules")
{
    private const string RewriteFailed = "a rule cannot rewrite it";

    public override StageResult OnRequest(RequestContext request) =>
        RulesOf(request)?.Rules is { IsEmpty: false } rules ? Apply(rules, request) : StageResult.Continue;

    public override bool OnSubresponse(RequestContext request, ResponseHead head, ReadOnlySpan<byte> bytes)
    {
        if (head.Status is < 200 or >= 300)
            return false;
        var rule = request.PendingLogin!;
        var login = (HttpAction.ForwardAuth)rule.Action;
        if (ForwardAuth.TryCopyHeaders(request, login, head, bytes))
        {
            request.PendingLogin = null;
            request.PassedLogin = rule.Source.IsMandatory ? login : null;
        }

        return true;
    }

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
            // After a failed rewrite, the rule may have matched on incomplete data. Only a denial is still safe.
            if (request.Changes.Failed && rule.Action is not HttpAction.Deny)
                break;
            var result = request.IsReplay ? PerformInReplay(rule, request, view) : PerformInOrder(rule, request, view);
            if (result != StageResult.Continue)
                return result;
        }

        // A backend that a frontend's rule has selected stays.
        request.Rules = new RuleCursor { Backend = request.Rules.Backend, WasAllowed = request.Rules.IsAllowed };
        return request.Changes.Failed ? request.Fail(500, RewriteFailed) : StageResult.Continue;
    }

    /// <summary>For a resumed request that still has its pending login, which only a success clears.</summary>
    public static StageResult RejectLogin(RequestContext request) => request.PendingLogin!.Action is HttpAction.BasicAuth
        ? PasswordPrompt.Send(request, request.PendingLogin.Response)
        : request.Fail(502, "the headers of the login service are too large", SessionOutcome.HeadersTooLarge);

    private static bool IsLogin(CompiledRule rule) => rule.Action is HttpAction.BasicAuth or HttpAction.ForwardAuth;

    /// <summary>Each path has its own compiled copy of the rules that it inherits.</summary>
    private static bool HasPassed(RequestContext request, CompiledRule rule)
    {
        foreach (var passed in request.Logins)
        {
            var isSameLogin = (passed.Action, rule.Action) is (HttpAction.ForwardAuth one, HttpAction.ForwardAuth other)
                ? ForwardAuth.IsSame(one, other)
                : passed.Action == rule.Action;
            if (isSameLogin && passed.Source.Description == rule.Source.Description)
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
        if (!IsLogin(rule))
            return Respond(rule, request, view);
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

    private StageResult PerformInReplay(CompiledRule rule, RequestContext copy, scoped in MessageView view)
    {
        var request = copy.Original!;
        var applies = GuardsOriginal(rule, copy);
        if (applies)
            request.Client.Trace?.AddRule(rule.Source, hasBackend: true);
        if (!IsLogin(rule))
            return applies ? Respond(rule, request, view) : StageResult.Continue;
        var result = applies && !HasPassed(request, rule) ? LogIn(rule, request, copy, view) : StageResult.Continue;
        RequestReplay.CopyIdentity(copy);
        return result;
    }

    /// <param name="input">Supplies the headers: the request itself, or a replay of it.</param>
    private StageResult LogIn(CompiledRule rule, RequestContext request, RequestContext input, scoped in MessageView view)
    {
        request.HasLogin = true;
        request.Logins.Add(rule);
        var result = rule.Action switch
        {
            HttpAction.ForwardAuth when request.Client.Trace is not null && rule.LoginBackend is LoopBackend { ServerCount: 0 } =>
                request.Fail(503, "the login service has no usable server", SessionOutcome.NoServer),
            _ when request.Client.Trace is not null => StageResult.Continue,
            HttpAction.BasicAuth basic => passwords.Authenticate(request, view, basic.Users, challenge: rule.Response),
            // Overlapping paths inherit the same login. A written rule always runs, because earlier rules may have changed its query.
            HttpAction.ForwardAuth login when rule.Source.IsMandatory && ForwardAuth.HasPassed(request, login) => StageResult.Continue,
            _ => ForwardAuth.Send(request, rule, input),
        };
        if (result == StageResult.Suspend)
            request.PendingLogin = rule;
        return result;
    }

    private static StageResult Respond(CompiledRule rule, RequestContext request, scoped in MessageView view) => rule.Action switch
    {
        HttpAction.Deny deny => Deny(request, view, deny.Status, rule),
        HttpAction.TrackKey => request.Fail(400, TextKey.Excess),
        HttpAction.Return { Template: not null } reply => Return(request, view, reply.Status, rule),
        HttpAction.Return => request.Respond(rule.Response),
        HttpAction.ReturnFile file => request.Respond(rule.Response, file.Content.AsMemory()),
        HttpAction.Redirect redirect => Redirect(request, view, redirect.Code, rule.Text),
        HttpAction.RedirectToHttps https => RedirectToHttps(request, view, https.Port, rule.Text),
        _ => request.Fail(500, "the action does not apply to requests"),
    };

    private static StageResult Deny(RequestContext request, scoped in MessageView view, int status, CompiledRule rule)
    {
        var retryAfter = rule.Quotas.Length == 0 ? 0 : view.State!.Tracked.GetRetryAfter(rule.Quotas, view.Now);
        var limit = new LimitDecision(Then: null, ShouldLog: false, retryAfter) { IsOverQuota = retryAfter > 0 };
        return request.Respond(new LocalResponse(LocalResponseKind.ErrorPage, status) { Limit = limit });
    }

    private static StageResult Return(RequestContext request, scoped in MessageView view, int status, CompiledRule rule)
    {
        var response = LocalResponses.Expand(rule, status, view, request.Memory.HeadBuffer[..request.Memory.BufferSize]);
        return response.IsEmpty ? request.Fail(500, RewriteFailed) : request.Respond(response);
    }

    private static StageResult Redirect(RequestContext request, scoped in MessageView view, int status, TextFormat location)
    {
        var writer = new HeadWriter(request.Memory.HeadBuffer);
        writer.Add(LocalResponses.RedirectHead(status));
        location.Write(ref writer, view);
        writer.Add("\r\n\r\n"u8);
        return writer.Overflowed ? request.Fail(500, RewriteFailed) : request.Respond(writer.Written);
    }

    private static StageResult RedirectToHttps(RequestContext request, scoped in MessageView view, int port, TextFormat uri)
    {
        request.Head.TryGetValue(request.Bytes, "host"u8, out var written);
        var host = request.Head.NormalizeHost(written, out var nameLength);
        if (nameLength == 0)
            return request.Fail(400, "a redirect to HTTPS needs a host name");
        long addressed = 80;
        if (nameLength < host.Length)
            HeadSyntax.TryParseDigits(host[(nameLength + 1)..], out addressed);
        var writer = new HeadWriter(request.Memory.HeadBuffer);
        writer.Add(LocalResponses.RedirectHead(308));
        writer.Add("https://"u8);
        writer.Add(host[..nameLength]);
        // If a router has translated the port of this request, it presumably translates port 443 too.
        if (port != 443 && addressed == view.Destination.Port && request.Client.Visitor is null)
        {
            writer.Add((byte)':');
            writer.Add(port);
        }

        uri.Write(ref writer, view);
        writer.Add("\r\n\r\n"u8);
        return writer.Overflowed ? request.Fail(500, RewriteFailed) : request.Respond(writer.Written);
    }
}
