using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Proxy.Backends;

/// <summary>The action after a failed connection attempt.</summary>
internal enum NextAttempt
{
    /// <summary>Give up.</summary>
    None,

    /// <summary>Try another server immediately.</summary>
    Elsewhere,

    /// <summary>Retry the same server after at most <see cref="RetryPolicy.PauseMilliseconds"/>.</summary>
    SameServer,
}

/// <summary>Decides whether a session retries a failed connection attempt, and on which server.</summary>
internal static class RetryPolicy
{
    /// <summary>
    /// HAProxy waits one second before retrying a server that has just refused a connection (doc/configuration.txt, "retries").
    /// </summary>
    public const long PauseMilliseconds = 1000;

    /// <summary>The milliseconds before the same server is retried. An attempt that timed out has already waited.</summary>
    public static long PauseAfter(SessionOutcome outcome, long connectTimeout) =>
        outcome == SessionOutcome.ConnectTimeout ? 0 : Math.Min(PauseMilliseconds, connectTimeout);

    /// <param name="attempts">The attempts so far, including the failed one.</param>
    public static NextAttempt NextAttemptAfter(this BalanceSettings settings, int attempts) => settings.Redispatch switch
    {
        _ when attempts > settings.Retries => NextAttempt.None,
        Redispatch.Each => NextAttempt.Elsewhere,
        Redispatch.Last when attempts == settings.Retries => NextAttempt.Elsewhere,
        _ => NextAttempt.SameServer,
    };
}
