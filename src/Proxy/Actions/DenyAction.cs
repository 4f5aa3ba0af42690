using HaActors.Net.Model;
using HaActors.Proxy.Frontends;
using HaActors.Proxy.Pipeline;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Actions;

/// <summary>Responds with an error page.</summary>
/// <param name="IsAlwaysError">True if it counts for <c>http-err-rate</c> even as the refusal of a quota, as in HAProxy.</param>
public sealed record DenyAction(int Status, bool IsAlwaysError = false) : RuleAction
{
    public static ActionKeyword Keyword { get; } = new(
        "deny [STATUS] [as-error]",
        "Responds with an error page, 403 by default; a 429 by tracked-rate counts for http-err-rate only with as-error.",
        "deny 405 unless { method GET HEAD }",
        Messages,
        call => call.Arguments switch
        {
            [] => new DenyAction(403),
            ["429", "as-error"] => new DenyAction(429, IsAlwaysError: true),
            [_, "as-error"] => throw new FormatException("as-error: applies only to deny 429; the other statuses of 400-499 always count"),
            [_] or ["deny_status" or "status", _] => new DenyAction(ParseStatus(call.Arguments[^1])),
            _ => null,
        });

    public override ActionTraits Traits => ActionTraits.Responds | ActionTraits.Blocks;

    /// <exception cref="FormatException">There is no error page for the status.</exception>
    public static int ParseStatus(string text) => int.TryParse(text, out var status) && ErrorResponses.Statuses.Contains(status)
        ? status
        : throw new FormatException($"{text}: must be one of {string.Join(", ", ErrorResponses.Statuses)}");

    private protected override CompiledAction Compile(HttpRule rule, RuleEnvironment environment)
    {
        // A request that exceeds one of these is refused as by a limit.
        var quotas = Status == 429 && !IsAlwaysError ? rule.When?.Leaves.OfType<HttpCondition.TrackedRate>().ToArray() : null;
        var status = DownloadedCondition.LacksBlockList(rule.When) ? 503 : Status;
        return new CompiledResponse(Respond) { IsSafeAfterFailure = true };

        StageResult Respond(RequestContext request, scoped in MessageView view)
        {
            var retryAfter = quotas is [_, ..] ? view.State!.Tracked.GetRetryAfter(quotas, view.Now) : 0;
            var limit = new LimitDecision(Then: null, ShouldLog: false, retryAfter) { IsOverQuota = retryAfter > 0 };
            return request.Respond(new LocalResponse(LocalResponseKind.ErrorPage, status) { Limit = limit });
        }
    }
}
