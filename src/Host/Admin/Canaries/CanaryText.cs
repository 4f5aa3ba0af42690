using System.Globalization;
using HaActors.Actors.Canaries;

namespace HaActors.Host.Admin.Canaries;

/// <summary>Describes the figures of a canary run. No text has a path, because every account may read events.</summary>
internal static class CanaryText
{
    public static string DescribeCounts(CanaryJudge judge) =>
        $"{judge.Reads.Bad} of {judge.Reads.Total} reads and {judge.Writes.Bad} of {judge.Writes.Total} writes failed; "
        + $"on the other servers {judge.Reads.OthersBad} of {judge.Reads.OthersTotal} and {judge.Writes.OthersBad} of "
        + $"{judge.Writes.OthersTotal}";

    public static string Describe(CanaryFinding finding, string site)
    {
        var shares = finding.Shares;
        var requests = finding.Requests == "requests" ? "requests for one path" : finding.Requests;
        var (result, othersResult) = finding.Measure switch
        {
            CanaryMeasure.Failed => ("failed", ""),
            CanaryMeasure.Rejected => ("got a status of 400-499", ""),
            _ => ($"took over {finding.LimitMilliseconds.Canaries:0} ms", $" took over {finding.LimitMilliseconds.Others:0} ms"),
        };
        return $"on {site}, {Format(shares.Bad, shares.Total, shares.Share)} {requests} {result}; "
            + $"on the other servers {Format(shares.OthersBad, shares.OthersTotal, shares.OthersShare)}{othersResult}";
    }

    public static string DescribeShortage(CanaryJudge judge, int minRequests)
    {
        var all = judge.Reads.Add(judge.Writes);
        return judge.LacksWrites && all.Total >= minRequests
            ? $"it has had {judge.Writes.Total} writes, and the other servers {judge.Writes.OthersTotal}"
            : $"it has had {all.Total} comparable requests and the other servers {all.OthersTotal}, and each needs {minRequests}";
    }

    private static string Format(long bad, long total, double share) =>
        string.Create(CultureInfo.InvariantCulture, $"{bad} of {total} ({share * 100:0.#}%)");
}
