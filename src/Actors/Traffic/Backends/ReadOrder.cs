using HaActors.Actors.Messages;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Actors.Traffic.Backends;

/// <summary>
/// Gives the new clients of a read backend to the best kind of server that is usable: confirmed replicas, then the primary of
/// <c>role = prefer-replica</c>, then lagging replicas, then servers that are known only by their open port, which may be that of a
/// connection pooler. The other kinds are held back as standby. Their health does not change, so their sessions stay and no notify program
/// runs.
/// </summary>
internal sealed class ReadOrder(TimeProvider time)
{
    private Dictionary<string, long> _laggingSince = [];
    private Dictionary<string, Rank> _ranks = [];

    private enum Rank
    {
        Confirmed,
        Primary,
        Lagging,

        /// <summary>It has lagged for much longer than another replica, which may only have lost its primary.</summary>
        Outdated,
        Unconfirmed,
    }

    /// <summary>The primary that gets the reads, once every replica has been checked; otherwise null.</summary>
    public string? Fallback { get; private set; }

    /// <summary>The replicas that are further behind than the default of <c>max-lag</c>.</summary>
    public IReadOnlyCollection<string> Lagging => _laggingSince.Keys;

    /// <param name="results">The latest results, by server.</param>
    /// <param name="isPrimary">Whether a server is usable only as the primary.</param>
    public List<ServerCandidate> Apply(
        BackendSettings backend,
        List<ServerCandidate> servers,
        Dictionary<string, HealthMessages.ServerChecked> results,
        Func<HealthMessages.ServerChecked, bool> isPrimary)
    {
        var readers = servers.FindAll(server => server.State.IsUsable() && backend.RoleOf(server.Settings) is { NeedsWrites: false });
        _ranks = readers.ToDictionary(server => server.Settings.Name, server => Judge(server.Settings));
        _laggingSince = _ranks.Where(each => each.Value is Rank.Lagging or Rank.Outdated)
            .ToDictionary(each => each.Key, each => _laggingSince.GetValueOrDefault(each.Key, time.GetTimestamp()));
        var latest = _laggingSince.Values.DefaultIfEmpty().Max();
        foreach (var (server, _) in _laggingSince.Where(each => time.GetElapsedTime(each.Value, latest) > RoleSettings.DefaultMaxLag))
            _ranks[server] = Rank.Outdated;
        Fallback = null;
        if (readers.Count == 0)
            return servers;

        var open = servers.FindAll(server => server is { IsUsable: true, AcceptsNewSessions: true });
        var best = open.Select(RankOf).DefaultIfEmpty(Rank.Unconfirmed).Min();
        if (best == Rank.Primary && !servers.Exists(server => server.State == HealthState.Starting))
            Fallback = open.Find(server => RankOf(server) == best)!.Settings.Name;
        return servers.ConvertAll(each => RankOf(each) > best ? each with { State = HealthState.Standby, IsHeldBack = true } : each);

        // A failed probe confirms nothing, so the server keeps its rank while it is going down.
        Rank Judge(ServerSettings server) => results.GetValueOrDefault(server.Name) switch
        {
            { } result when isPrimary(result) => Rank.Primary,
            { Last.IsUnconfirmed: true } => Rank.Unconfirmed,
            { Last.IsLagging: true } => Rank.Lagging,
            { Last.Ok: true } => Rank.Confirmed,
            _ => _ranks.GetValueOrDefault(server.Name),
        };
    }

    private Rank RankOf(ServerCandidate server) => _ranks.GetValueOrDefault(server.Settings.Name);
}
