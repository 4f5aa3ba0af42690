using System.Text.Json.Serialization;

namespace HaActors.Net.Traffic.Canaries;

/// <summary>The attempts with a bad result, and all attempts, of the canaries and of the other servers in the same period.</summary>
public readonly record struct BadShares(long Bad, long Total, long OthersBad, long OthersTotal)
{
    /// <summary>Equal servers reach this <see cref="Evidence"/> in about one of 30,000 comparisons, however often it is computed.</summary>
    public const double Proof = 12;

    // With enough requests, any difference is certain. A smaller one is no reason to stop a deployment.
    private const double MinDifference = 0.01;
    private const double MinRatio = 1.2;

    [JsonIgnore]
    public double Share => Total == 0 ? 0 : (double)Bad / Total;

    [JsonIgnore]
    public double OthersShare => OthersTotal == 0 ? 0 : (double)OthersBad / OthersTotal;

    /// <summary>The log-likelihood ratio of two rates against one (half of the G statistic); 0 unless the canaries do worse.</summary>
    [JsonIgnore]
    public double Evidence => Share - OthersShare >= MinDifference && Share >= MinRatio * OthersShare
        ? LogLikelihood(Bad, Total) + LogLikelihood(OthersBad, OthersTotal) - LogLikelihood(Bad + OthersBad, Total + OthersTotal)
        : 0;

    public BadShares Add(BadShares other) =>
        new(Bad + other.Bad, Total + other.Total, OthersBad + other.OthersBad, OthersTotal + other.OthersTotal);

    private static double LogLikelihood(long bad, long total) => Term(bad, total) + Term(total - bad, total);

    private static double Term(long count, long total) => count <= 0 ? 0 : count * Math.Log((double)count / total);
}
