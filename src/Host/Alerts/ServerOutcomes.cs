using HaActors.Actors.Findings;
using HaActors.Actors.Model;
using HaActors.Actors.Model.Alerts;
using HaActors.Net.Health;

namespace HaActors.Host.Alerts;

/// <summary>The status judges a server's address as a whole. This class judges it for the sites of one alert. Pure.</summary>
internal static class ServerOutcomes
{
    private const string ServerGroup = "server ";

    /// <summary>Returns what has become of an alert whose cause has gone, while its server may still be in use for other sites.</summary>
    public static Outcome Verify(Outcome outcome, AlertEntry open, StatusReport? status)
    {
        var cause = DegradedSites.CauseOf(SiteAlertKey.CauseOf(open.Key));
        var isAboutSites = open is { Sites.Length: > 0, OmittedSites: 0 } && cause.StartsWith(ServerGroup, StringComparison.Ordinal);
        if (outcome != Outcome.Recovered || status is null || !isAboutSites)
            return outcome;

        var sites = open.ListSites();
        var servers = status.Observations.Service.Backends.Where(backend => backend.Entries.Any(sites.Contains))
            .SelectMany(backend => backend.Servers).Where(server => server.Address == cause[ServerGroup.Length..]).ToList();
        if (servers.Count == 0)
            return Outcome.Removed;
        if (servers.TrueForAll(server => server.Condition is ServerCondition.Draining or ServerCondition.Maintenance))
            return Outcome.Withdrawn;
        return servers.Exists(server => server.Health == HealthState.Starting) ? Outcome.Unconfirmed : outcome;
    }
}
