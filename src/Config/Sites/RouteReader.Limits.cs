using System.Text.RegularExpressions;
using HaActors.Config.Syntax;
using HaActors.Config.Traffic;

namespace HaActors.Config.Sites;

// Reads rate-limit and its option.
internal sealed partial class RouteReader
{
    private const string EmptyLimitRule = "must not be empty in a path, because the site's limit always applies. "
        + "To exempt a path, end the site's limit with a condition, as in \"100/10s unless { path-beg /static/ }\"";

    [GeneratedRegex(@"^(\d+/\d+[a-z]+( +(by|if|unless) .+)?)?\z")]
    private static partial Regex RatePattern();

    // Each limit counts all requests that its entry matches, so none is inherited.
    private ConfigScalar? ReadRateLimit()
    {
        if (section.Find("rate-limit") is ConfigList list)
        {
            section.Reading.Fail(list, "must be one limit. For a second one on the same requests, write paths.\"~^/\".rate-limit");
            return null;
        }

        var rate = section.GetMatchingText("rate-limit", RatePattern(),
            "must be REQUESTS/PERIOD, such as \"100/10s\", or empty. \"by KEY\" and \"if CONDITION\" may follow");
        if (parent is not null && block.Find("rate-limit") is null)
            return null;
        if (parent is not null && IsEmpty(block.Find("rate-limit")))
            section.Reading.Fail(block.Find("rate-limit")!, EmptyLimitRule);
        return rate.Length > 0 ? section.GetScalar("rate-limit") : null;
    }

    /// <summary>A site may set the key for the limits of its paths.</summary>
    private ConfigValue? ReadRateLimitCounts(bool hasLimit)
    {
        var countsOnlyAdmitted = section.GetChoice("rate-limit-counts", LimitReader.CountedRequests);
        var isUsed = hasLimit || (parent is null && Entries.Any(entry => entry.Find("rate-limit") is not null));
        if (!isUsed && block.Find("rate-limit-counts") is { } unused)
            section.Reading.Fail(unused, "needs rate-limit beside it");
        return countsOnlyAdmitted ? section.Find("rate-limit-counts") : null;
    }
}
