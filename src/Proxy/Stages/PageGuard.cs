using HaActors.Proxy.Pipeline;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Stages;

/// <summary>
/// Runs the <see cref="PageRules"/> for a page that was requested without .html, so that <c>deny if { path /admin.html }</c> also covers
/// /admin. A login may suspend the request.
/// </summary>
internal sealed class PageGuard(RuleStage rules)
{
    private const int SetCount = 3;

    /// <param name="path">The page's own path below the root.</param>
    public StageResult Begin(RequestContext request, byte[] path)
    {
        request.Page = request.Page with { Path = path };
        return Continue(request);
    }

    public StageResult Continue(RequestContext request)
    {
        while (request.Page is ({ } path, < SetCount and var passed))
        {
            var backend = request.BackendRules!;
            var result = passed switch
            {
                0 => Apply(request, request.Http.PageRules.Own, backend.StrippedPrefix, path),
                1 => Apply(request, backend.PageRules.OfSite, backend.StrippedPrefix, path),
                _ => Apply(request, backend.PageRules.Own, prefix: default, path),
            };
            if (result != StageResult.Continue)
                return result;
            request.Page = (path, passed + 1);
        }

        return StageResult.Continue;
    }

    private StageResult Apply(RequestContext request, RuleSet? set, ReadOnlySpan<byte> prefix, byte[] path)
    {
        if (set is null)
            return StageResult.Continue;
        var saved = request.Changes.SubstituteTarget(prefix, path, request.Head.Query(request.Bytes));
        try
        {
            return rules.Apply(set, request);
        }
        finally
        {
            request.Changes.RestoreTarget(saved);
        }
    }
}
