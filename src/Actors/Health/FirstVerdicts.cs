using HaActors.Net.Health;

namespace HaActors.Actors.Health;

/// <summary>Which first verdicts operators hear of one by one. Thousands of good ones at a node's start would push all else out of the cluster's events.</summary>
internal static class FirstVerdicts
{
    // About a screen of lines.
    private const int MostNamed = 20;

    /// <summary>Whether a backend has so many servers that those which begin as up are only counted.</summary>
    public static bool AreCounted(int servers) => servers > MostNamed;

    /// <param name="servers">Of its backend.</param>
    public static bool IsNamed(HealthState first, int servers) => first != HealthState.Up || !AreCounted(servers);
}
