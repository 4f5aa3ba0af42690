using Akka.Actor;
using Akka.Event;
using HaActors.Actors.Common;
using HaActors.Actors.Health;
using HaActors.Net.Model;
using HaActors.Net.Traffic;

namespace HaActors.Actors.Traffic.Backends;

/// <summary>Sends a backend's pools to the data plane and logs them. Owned by the <see cref="BackendActor"/>.</summary>
internal sealed class PoolSender(IDataPlane plane, Func<ServerPool, Task> send, IActorRef self, ILoggingAdapter log)
{
    private readonly ReplyQueue _effects = new(self);
    private Task _applied = Task.CompletedTask;
    private ServerPool? _logged;

    public void Send(BackendSettings backend, ServerPool pool)
    {
        _applied = send(pool);
        WhenApplied(() => Log(backend, pool));
    }

    /// <summary>Sends a pool without logging it, because the pool after the first checks follows.</summary>
    public void SendUnchecked(ServerPool pool) => _applied = send(pool);

    /// <summary>
    /// Runs an effect once the worker has the last pool, so that the status does not run ahead of the traffic. A silent worker is not
    /// awaited, because the status and the placement of VIPs must still follow the health checks.
    /// </summary>
    public void WhenApplied(Action effect) => _effects.Add(Task.WhenAny(_applied, plane.Silence), effect);

    public void OnReply() => _effects.Run();

    public void Stop() => _effects.RunRemaining();

    // A change of weights alone is not logged.
    private void Log(BackendSettings backend, ServerPool pool)
    {
        if (pool is { IsPaused: true, Servers.IsEmpty: true })
            return;
        var before = _logged;
        _logged = pool;
        if (!backend.NeedsServers || backend.SharesServersOf is not null)
            return;
        if (pool.Servers.IsEmpty && before is not { Servers.IsEmpty: true })
            log.Warning("Backend {0} has no usable server", backend.Title);
        else if (before is null || !before.Servers.Select(server => server.Name).SequenceEqual(pool.Servers.Select(server => server.Name)))
            log.Info("Backend {0} uses {1}", backend.Title, Names());

        string Names() => InitialCheckPolicy.ShouldSummarize(pool.Servers.Length)
            ? $"{pool.Servers.Length} of {backend.Servers.Length} servers"
            : string.Join(' ', pool.Servers.Select(server => server.Title));
    }
}
