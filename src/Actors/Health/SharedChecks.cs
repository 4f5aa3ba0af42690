using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Actors.Health;

/// <summary>
/// Groups the identical checks of one address in the backends of sites. Only the first server of a group, its leader, is probed; the
/// followers get its results. Immutable.
/// </summary>
internal sealed class SharedChecks
{
    private readonly Dictionary<ServerName, ServerName> _leaders = [];
    private readonly ILookup<ServerName, (string Backend, ServerSettings Server)> _followers;

    public SharedChecks(NodeConfiguration settings)
    {
        var first = new Dictionary<object, ServerName>();
        var followers = new List<(ServerName Leader, (string, ServerSettings) Follower)>();
        // A site precedes its paths, so that the log names the site.
        var backends = settings.Backends.Where(each => each.Http.Route is not null).OrderBy(each => each.SharesServersOf is not null);
        foreach (var backend in backends)
        {
            foreach (var server in backend.Servers)
            {
                var name = new ServerName(backend.Name, server.Name);
                if (KeyOf(backend, server) is not { } key || first.TryAdd(key, name))
                    continue;
                _leaders[name] = first[key];
                followers.Add((first[key], (backend.Name, server)));
            }
        }

        _followers = followers.ToLookup(each => each.Leader, each => each.Follower);
    }

    public bool IsFollower(string backend, string server) => _leaders.ContainsKey(new ServerName(backend, server));

    /// <summary>Returns the server whose probes decide about this one, which may be the server itself.</summary>
    public ServerName LeaderOf(string backend, string server) =>
        _leaders.GetValueOrDefault(new ServerName(backend, server)) ?? new ServerName(backend, server);

    public IEnumerable<(string Backend, ServerSettings Server)> FollowersOf(ServerName leader) => _followers[leader];

    /// <summary>Returns a value that is equal for identical checks, or null if the check is not shared.</summary>
    private static object? KeyOf(BackendSettings backend, ServerSettings server)
    {
        // Nodes divide the probes of probed-by among them by backend name. Other probes can depend on that name, as programs do.
        if (backend.CheckOf(server) is not { ProbedBy: 0, Probe: TcpProbeSettings or HttpProbeSettings } check)
            return null;
        var target = check.TargetOf(server);
        var address = (target.Host, target.Lookup, target.Port, target.DnsName, target.SendProxy, server.Health.InitState);
        if (check.Probe is not HttpProbeSettings http)
            return (address, check);
        // Records compare lists and regular expressions by reference.
        string[] lists = [.. http.Statuses.Select(range => $"{range}"), .. http.Headers, .. http.BodyTests.Select(test => $"{test}")];
        var probe = http with { Statuses = [], Headers = [], BodyTests = [], ExpectedPattern = null };
        return (address, check with { Probe = probe }, string.Join('\n', lists), $"{http.ExpectedPattern}");
    }
}
