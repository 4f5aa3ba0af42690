using System.Collections.Concurrent;
using HaActors.Actors.Messages;
using HaActors.Actors.Traffic;
using HaActors.Net.Health;
using HaActors.Net.Model;

namespace HaActors.Actors.Health;

/// <summary>
/// What is known of each server. Outlives actor systems and reloads, so that a server that was found up or down, or was taken out of service by its
/// agent, needs not be unknown again until somebody has asked, and what changes meanwhile is noticed. Safe from any thread.
/// </summary>
public sealed class VerdictMemory
{
    private readonly ServerNotes<HealthMessages.ServerChecked> _verdicts = new();

    /// <summary>What agents want.</summary>
    internal ServerNotes<AgentState> Agents { get; } = new();

    /// <summary>What changes are told from.</summary>
    internal ServerNotes<ServerPast> Pasts { get; } = new();

    /// <summary>Since when servers are as they are.</summary>
    internal ServerNotes<ServerTime> Times { get; } = new();

    /// <summary>Of whole backends, by name.</summary>
    internal ConcurrentDictionary<string, ServerHistory> Backends { get; } = [];

    /// <summary>Whether no server has been judged, as at the start of the process.</summary>
    public bool IsEmpty => _verdicts.IsEmpty;

    /// <summary>Takes a verdict down.</summary>
    public void Remember(ServerSettings server, HealthMessages.ServerChecked verdict) => _verdicts.Remember(verdict.Backend, server, verdict);

    /// <summary>The last verdict on a server; null: there is none.</summary>
    public HealthMessages.ServerChecked? Recall(string backend, ServerSettings server) => _verdicts.Recall(backend, server.Name);

    /// <summary>
    /// Forgets what other settings make void: servers that are gone, stand elsewhere, or are no longer checked or asked. Should one come back with a
    /// later revision, what was known of it may be days old.
    /// </summary>
    /// <param name="changed">The only backends that differ; null: any may.</param>
    public void Keep(ServiceSettings settings, IReadOnlySet<string>? changed)
    {
        bool MayDiffer(string backend) => changed?.Contains(backend) != false;
        var all = (from backend in settings.Backends where MayDiffer(backend.Name) from server in backend.Servers select (Backend: backend, Server: server)).ToList();
        _verdicts.Keep(MayDiffer, all.Where(each => each.Backend.IsChecked(each.Server)));
        Agents.Keep(MayDiffer, all.Where(each => each.Server.Health.Agent is not null));
        Pasts.Keep(MayDiffer, all);
        Times.Keep(MayDiffer, all);
        foreach (var gone in Backends.Keys.Except(settings.Backends.Select(backend => backend.Name)))
            Backends.TryRemove(gone, out _);
    }

    /// <summary>The counter to go on from; a change of state that was being counted is counted anew.</summary>
    public HealthCounter CounterOf(string backend, ServerSettings server) => Recall(backend, server)?.State switch
    {
        HealthState.Up or HealthState.GoingDown => new HealthCounter(HealthState.Up, 0),
        HealthState.Draining => new HealthCounter(HealthState.Draining, 0),
        HealthState.Down or HealthState.GoingUp => new HealthCounter(HealthState.Down, 0),
        _ => HealthCounter.Initial,
    };
}
