using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Pipeline;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Stages;

/// <summary>Whose rules a <see cref="RuleStage"/> runs.</summary>
internal enum RuleOwner
{
    Frontend,
    Backend,
}

/// <summary>Runs request and response rules. An authentication rule may suspend the request, which continues at the next rule.</summary>
internal sealed class RuleStage(RuleOwner owner, PasswordChecks passwords)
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
        var changes = response.Changes ??= request.BeginResponseChanges();
        var view = new MessageView(response.Bytes, response.Head, null, response.Head.Status, request.Client, rules.VisibleChanges(changes))
        {
            State = request,
        };
        var cursor = default(RuleCursor);
        rules.Apply(changes, view, ref cursor);
    }

    private HttpRules? RulesOf(RequestContext request) => owner == RuleOwner.Frontend ? request.Http : request.BackendRules;

    /// <summary>Runs a set of rules from the request's cursor on, and rewinds the cursor at its end.</summary>
    public StageResult Apply(RuleSet rules, RequestContext request)
    {
        // Only a successful login clears the pending rule.
        if (request.PendingLogin is { } failed)
        {
            return failed.Action is HttpAction.BasicAuth
                ? request.Respond(failed.Response)
                : request.Fail(502, "the headers of the login service are too large", SessionOutcome.HeadersTooLarge);
        }

        var view = request.View(rules.VisibleChanges(request.Changes));
        while (rules.Apply(request.Changes, view, ref request.Rules) is { } rule)
        {
            // After a failed rewrite, the rule may have matched on incomplete data. Only a denial is still safe.
            if (request.Changes.Failed && rule.Action is not HttpAction.Deny)
                break;
            request.HasLogin |= rule.Action is HttpAction.BasicAuth or HttpAction.ForwardAuth;
            var result = Perform(rule, request, view);
            if (result == StageResult.Suspend)
                request.PendingLogin = rule;
            if (result != StageResult.Continue)
                return result;
        }

        // A backend that a frontend's rule has selected stays.
        request.Rules = new RuleCursor { Backend = request.Rules.Backend, WasAllowed = request.Rules.IsAllowed };
        return request.Changes.Failed ? request.Fail(500, RewriteFailed) : StageResult.Continue;
    }

    private StageResult Perform(CompiledRule rule, RequestContext request, scoped in MessageView view) => rule.Action switch
    {
        HttpAction.ForwardAuth when request.Client.Trace is not null && rule.LoginBackend is LoopBackend { ServerCount: 0 } =>
            request.Fail(503, "the login service has no usable server", SessionOutcome.NoServer),
        HttpAction.BasicAuth or HttpAction.ForwardAuth when request.Client.Trace is not null => StageResult.Continue,
        HttpAction.BasicAuth basic => passwords.Authenticate(request, view, basic.Users, challenge: rule.Response),
        // Overlapping paths inherit the same login. A written rule always runs, because earlier rules may have changed its query.
        HttpAction.ForwardAuth login when rule.Source.IsMandatory && ForwardAuth.HasPassed(request, login) => StageResult.Continue,
        HttpAction.ForwardAuth => ForwardAuth.Send(request, rule),
        HttpAction.Deny deny => request.Fail(deny.Status, reason: null),
        HttpAction.Return { Template: not null } reply => Return(request, view, reply.Status, rule),
        HttpAction.Return => request.Respond(rule.Response),
        HttpAction.ReturnFile file => request.Respond(rule.Response, file.Content.AsMemory()),
        HttpAction.Redirect redirect => Redirect(request, view, redirect.Code, rule.Text),
        HttpAction.RedirectToHttps https => RedirectToHttps(request, view, https.Port, rule.Text),
        _ => request.Fail(500, "the action does not apply to requests"),
    };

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
