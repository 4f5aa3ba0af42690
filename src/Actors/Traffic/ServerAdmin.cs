using HaActors.Actors.Messages;
using HaActors.Net.Health;
using HaActors.Net.Model;

namespace HaActors.Actors.Traffic;

/// <summary>
/// What operators and agents want of the servers of one backend, apart from what checks find. As with HAProxy, maintenance, drain and an agent's
/// "down" hold for the servers that track one, too; weight and maxconn do not.
/// </summary>
internal sealed class ServerAdmin
{
    private readonly string _backend;
    private readonly Dictionary<(string Backend, string Server), AgentState> _agents = [];

    public ServerAdmin(BackendSettings backend, TrafficServices services)
    {
        (_backend, Overrides) = (backend.Name, services.Overrides.Last);
        var own = backend.Servers.Select(server => new ServerName(backend.Name, server.Name));
        foreach (var server in own.Concat(backend.Servers.SelectMany(server => server.Health.Track)))
        {
            if (services.Verdicts.Agents.Recall(server.Backend, server.Server) is { } known)
                _agents[(server.Backend, server.Server)] = known;
        }
    }

    /// <summary>What operators said.</summary>
    public OverrideTable Overrides { get; set; }

    /// <summary>Takes in the word of an agent, of a server here or of one that is tracked here.</summary>
    public void Heard(HealthMessages.AgentSaid said) => _agents[(said.Backend, said.Server)] = said.State;

    public AdminState StateOf(ServerSettings server)
    {
        var most = StateOf(_backend, server.Name, server.Disabled);
        foreach (var tracked in server.Health.Track)
        {
            var state = StateOf(tracked.Backend, tracked.Server, server.Health.TrackedDisabled.Contains(tracked));
            if (state > most)
                most = state;
        }

        return most;
    }

    /// <summary>Why an agent has it down; null: none does.</summary>
    public string? DownBy(ServerSettings server)
    {
        if (AgentOf(_backend, server.Name) is { IsDown: true } own)
            return own.Reason;

        foreach (var tracked in server.Health.Track)
        {
            if (AgentOf(tracked.Backend, tracked.Server) is { IsDown: true } agent)
                return agent.Reason;
        }

        return null;
    }

    public int WeightOf(ServerSettings server) =>
        AgentOf(_backend, server.Name).WeightOf(Overrides.WeightOf(_backend, server.Name, server.Weight));

    public int MaxConnectionsOf(ServerSettings server) => AgentOf(_backend, server.Name).MaxConnections ?? server.MaxConnections;

    // Operators and the agent may both take a server out of service; whoever asks for more has it.
    private AdminState StateOf(string backend, string server, bool isDisabled)
    {
        var asked = AgentOf(backend, server).Admin;
        var told = Overrides.StateOf(backend, server, isDisabled);
        return asked > told ? asked : told;
    }

    private AgentState AgentOf(string backend, string server) => _agents.GetValueOrDefault((backend, server), AgentState.Initial);
}
