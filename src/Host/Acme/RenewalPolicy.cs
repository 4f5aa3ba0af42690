using HaActors.Actors.Model;

namespace HaActors.Host.Acme;

/// <summary>Decides when a certificate is ordered. The functions are pure, so that all nodes reach the same result.</summary>
internal static class RenewalPolicy
{
    // The backoff starts at 30 s and quadruples after each failure, which stays within Let's Encrypt's limit of five failed validations per
    // hour.
    private const double FirstBackoffSeconds = 30, MinBackoffSeconds = 5, HourSeconds = 3600;

    private static readonly TimeSpan MaxClockSkew = TimeSpan.FromHours(1);

    /// <summary>Returns the time at which the next attempt to order the certificate is due.</summary>
    public static DateTimeOffset GetDueTime(AcmeCertificate? current, AcmeRenewal renewal, DateTimeOffset now)
    {
        // Ignore the retry time if the failure is dated far in the future. A node whose clock is far ahead must not postpone the renewal
        // for all other nodes.
        var retryAt = renewal.FailedAt > now + MaxClockSkew ? default : renewal.RetryAt;
        if (current is null)
            return retryAt;
        var twoThirds = current.NotBefore + (LifetimeOf(current) * 2 / 3);
        var planned = renewal.SuggestedAt is { } suggested && suggested < twoThirds ? suggested : twoThirds;
        // Enforce a minimum time between orders. Without it, the node would order endlessly if the CA always suggested a renewal time in
        // the past, or if the local clock were ahead.
        var obtained = DateTimeOffset.FromUnixTimeMilliseconds(current.Stamp);
        var earliest = (obtained > now + MaxClockSkew ? current.NotBefore : obtained).AddSeconds(MaxBackoffSeconds(current));
        return new[] { planned, earliest, retryAt }.Max();
    }

    /// <summary>True for half a lifetime after the certificate was obtained, by the clock of the node that obtained it.</summary>
    public static bool IsRecent(AcmeCertificate current, DateTimeOffset now) =>
        now - DateTimeOffset.FromUnixTimeMilliseconds(current.Stamp) < LifetimeOf(current) / 2;

    /// <param name="failures">The number of consecutive failures, at least 1.</param>
    public static TimeSpan GetBackoff(AcmeCertificate? current, int failures) =>
        TimeSpan.FromSeconds(Math.Min(FirstBackoffSeconds * Math.Pow(4, failures - 1), MaxBackoffSeconds(current)));

    /// <summary>
    /// Picks an arbitrary time in the renewal window that the CA suggests (RFC 9773 section 4.2). The result is the same on every call.
    /// </summary>
    public static DateTimeOffset PickTimeInWindow(AcmeCertificate current, DateTimeOffset start, DateTimeOffset end) =>
        start + ((end - start) * (current.Stamp % 1000 / 1000.0));

    // The backoff is limited so that at least six attempts fit into the last third of the certificate's lifetime.
    private static double MaxBackoffSeconds(AcmeCertificate? current) =>
        current is null ? HourSeconds : Math.Clamp(LifetimeOf(current).TotalSeconds / 20, MinBackoffSeconds, HourSeconds);

    private static TimeSpan LifetimeOf(AcmeCertificate certificate) => certificate.NotAfter - certificate.NotBefore;
}
