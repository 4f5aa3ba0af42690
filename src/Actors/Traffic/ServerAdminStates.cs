using HaActors.Actors.Intent;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Actors.Traffic;

/// <summary>
/// The states that operators and agents request for the servers of one backend, independent of health checks. As in HAProxy, a server that
/// tracks another server inherits maintenance, drain and an agent's "down", but not weight or maxconn. The path of a site inherits
/// both state and weight from the backend whose servers it shares.
/// </summary>
internal sealed class ServerAdminStates
{
    private readonly string _backend;
    private readonly string _pool;
    private readonly Dictionary<(string Backend, string Server), AgentState> _agents = [];

    public ServerAdminStates(BackendSettings backend, TrafficServices services)
    {
        (_backend, Overrides) = (backend.Name, services.Overrides.Last);
        _pool = backend.SharesServersOf ?? backend.Name;
        var own = backend.Servers.Select(server => new ServerName(backend.Name, server.Name));
        foreach (var server in own.Concat(backend.Servers.SelectMany(server => server.Health.Track)))
        {
            if (services.HealthStates.Agents.Get(server.Backend, server.Server) is { } known)
                _agents[(server.Backend, server.Server)] = known;
        }
    }

    /// <summary>The operator overrides.</summary>
    public OverrideTable Overrides { get; set; }

    /// <summary>Stores the agent state of a server that belongs to this backend or is tracked by it.</summary>
    public void SetAgentState(HealthMessages.AgentStateChanged changed) => _agents[(changed.Backend, changed.Server)] = changed.State;

    public AdminState StateOf(ServerSettings server) => StateOf(server, countsNodeDrain: true);

    /// <summary>The state that the server would have if its node were not drained.</summary>
    public AdminState OwnStateOf(ServerSettings server) => StateOf(server, countsNodeDrain: false);

    /// <summary>Null unless the server is or was a canary, and its agent does not keep it out of service.</summary>
    public CanaryRole? CanaryRoleOf(ServerSettings server)
    {
        var own = Overrides.Entries.GetValueOrDefault((_backend, server.Name))?.Canary;
        var role = own ?? Overrides.Entries.GetValueOrDefault((_pool, server.Name))?.Canary;
        return AgentStateOf(_pool, server.Name).Admin == AdminState.Ready ? role : null;
    }

    /// <summary>When an operator last set the server to ready, in Unix milliseconds; 0 if another state applies or none was set.</summary>
    public long ReadyAtOf(string server) =>
        Overrides.Entries.GetValueOrDefault((_backend, server)) is { State: "ready" } entry ? entry.StateStamp : 0;

    /// <summary>Whether an operator has drained the server or set it to maint. The drain of its node and its agent do not count.</summary>
    public bool IsWithdrawn(ServerSettings server) => Overrides.StateOf(_backend, server.Name, server.Disabled) != AdminState.Ready
        && Overrides.Entries.GetValueOrDefault((_backend, server.Name))?.IsNodeDrain != true;

    /// <inheritdoc cref="Model.TrafficOverride.HasGrace"/>
    public bool HasGrace(string server) => Overrides.Entries.GetValueOrDefault((_backend, server))?.HasGrace == true;

    /// <summary>Returns the reason why an agent has marked the server down, or null if none has.</summary>
    public string? AgentDownReason(ServerSettings server)
    {
        if (AgentStateOf(_backend, server.Name) is { IsDown: true } own)
            return own.Reason;

        foreach (var tracked in server.Health.Track)
        {
            if (AgentStateOf(tracked.Backend, tracked.Server) is { IsDown: true } agent)
                return agent.Reason;
        }

        return null;
    }

    public int WeightOf(ServerSettings server) => AgentStateOf(_backend, server.Name)
        .ScaleWeight(Overrides.WeightOf(_backend, server.Name, Overrides.WeightOf(_pool, server.Name, server.Weight)));

    public int MaxConnectionsOf(ServerSettings server) => AgentStateOf(_backend, server.Name).MaxConnections ?? server.MaxConnections;

    private AdminState StateOf(ServerSettings server, bool countsNodeDrain)
    {
        var strictest = StateOf(_pool, server.Name, server.Disabled, countsNodeDrain);
        if (_pool != _backend && StateOf(_backend, server.Name, isDisabled: false, countsNodeDrain) is var own && own > strictest)
            strictest = own;
        foreach (var tracked in server.Health.Track)
        {
            var state = StateOf(tracked.Backend, tracked.Server, server.Health.TrackedDisabled.Contains(tracked), countsNodeDrain);
            if (state > strictest)
                strictest = state;
        }

        return strictest;
    }

    // Both operators and the agent can take a server out of service. The stricter state wins.
    private AdminState StateOf(string backend, string server, bool isDisabled, bool countsNodeDrain)
    {
        var fromAgent = AgentStateOf(backend, server).Admin;
        var isIgnored = !countsNodeDrain && Overrides.Entries.GetValueOrDefault((backend, server))?.IsNodeDrain == true;
        var fromOperator = isIgnored ? AdminState.Ready : Overrides.StateOf(backend, server, isDisabled);
        return fromAgent > fromOperator ? fromAgent : fromOperator;
    }

    private AgentState AgentStateOf(string backend, string server) => _agents.GetValueOrDefault((backend, server), AgentState.Initial);
}
