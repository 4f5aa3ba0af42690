using HaActors.Actors.Messages;
using HaActors.Net.Health;
using HaActors.Net.Model;

namespace HaActors.Actors.Health.Databases;

/// <summary>
/// Keeps the writes of one backend off the MySQL servers that are writable outside their configured group, as after the whole group has
/// stopped. The group would never get those writes. A server is exempt if it is the backend's only one, or if another server replicates
/// from it, because its group is then only a leftover setting.
/// </summary>
internal sealed class GroupOutsiders
{
    // A failed probe shows neither, so both keep the last known value of each server.
    private readonly Dictionary<string, string?> _outsiders = [];       // the server's UUID
    private readonly Dictionary<string, string> _upstreams = [];
    private HealthState _state;

    /// <summary>The servers that get no writes.</summary>
    public IReadOnlyList<string> Barred { get; private set; } = [];

    /// <summary>The first barred server that passes its check otherwise; null if there is none.</summary>
    public string? Unused { get; private set; }

    /// <param name="checks">The latest results, by server.</param>
    public void Update(BackendSettings backend, Dictionary<string, HealthMessages.ServerChecked> checks)
    {
        foreach (var (server, result) in checks)
        {
            if (result.Last.IsOutsideGroup)
                _outsiders[server] = result.Last.ReplicationSource;
            else if (result.Last is { Ok: true } or { Code: ProbeCode.L7ROLE })
                _outsiders.Remove(server);
            if (result.Last.Upstreams is { } upstreams)
                _upstreams[server] = upstreams;
        }

        if (_outsiders.Count + _upstreams.Count + Barred.Count == 0)
            return;

        var servers = backend.Servers.Select(server => server.Name).ToList();
        foreach (var removed in _outsiders.Keys.Concat(_upstreams.Keys).Except(servers).ToList())
        {
            _outsiders.Remove(removed);
            _upstreams.Remove(removed);
        }

        Barred = [.. _outsiders.Where(each => servers.Count > 1 && !IsFollowed(each.Key, each.Value)).Select(each => each.Key)];
        // A server that has not been checked yet may turn out to replicate from an outsider.
        var isComplete = backend.Servers.All(server => checks.ContainsKey(server.Name) || server.Disabled || !backend.IsChecked(server));
        _state = isComplete ? HealthState.Down : HealthState.Starting;
        Unused = Barred.Where(server => isComplete && checks.GetValueOrDefault(server)?.Last.Ok == true).Min(StringComparer.Ordinal);
    }

    /// <summary>Returns a server's check result as it counts for the backend.</summary>
    public HealthMessages.ServerChecked Apply(HealthMessages.ServerChecked result)
    {
        if (!Barred.Contains(result.Server))
            return result;
        var last = result.Last with { Primary = null, Refusal = null, Late = LateResponse.None };
        return result with
        {
            State = _state,
            Last = last.Ok ? last with { Code = ProbeCode.L7STS, Detail = "writable, but not online in its group" } : last,
        };
    }

    private bool IsFollowed(string server, string? uuid) =>
        _upstreams.Any(other => other.Key != server && other.Value.Split(' ').Contains(uuid));
}
