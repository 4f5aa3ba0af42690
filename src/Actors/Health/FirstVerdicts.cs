using HaActors.Net.Health;

namespace HaActors.Actors.Health;

/// <summary>
/// First verdicts where they are many. Thousands of good ones at a node's start would push all else out of the cluster's events, and would take the
/// processors from the addresses.
/// </summary>
internal static class FirstVerdicts
{
    // About a screen of lines.
    private const int MostNamed = 20;

    // So many first verdicts take a node some 0.1 s.
    private const int MostBeforeAddresses = 1000;

    /// <summary>Whether a node that starts with so many checks probes only one server of each large backend until the addresses have their owners.</summary>
    public static bool ComeAfterAddresses(int checks) => checks > MostBeforeAddresses;

    /// <summary>Whether a backend has so many servers that those which begin as up are only counted.</summary>
    public static bool AreCounted(int servers) => servers > MostNamed;

    /// <summary>Whether operators hear of a server's first verdict by its name.</summary>
    /// <param name="servers">Of its backend.</param>
    public static bool IsNamed(HealthState first, int servers) => first != HealthState.Up || !AreCounted(servers);
}
