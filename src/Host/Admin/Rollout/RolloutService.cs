using Akka.Actor;
using HaActors.Host.Admin.Commands;
using HaActors.Host.Revisions;
using HaActors.Net.Status;

namespace HaActors.Host.Admin.Rollout;

/// <summary>
/// Connects this process's rollout agent and rollout coordinator to the current actor system, and periodically has the agent fetch newer
/// revisions.
/// </summary>
internal sealed class RolloutService
{
    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The node asks its peers for a newer revision once per this many ticks, in case it missed a commit. After a membership change, or
    /// after an uncommitted configuration has expired, it asks at the next tick.
    /// </summary>
    private const int TicksPerPoll = 10;

    private readonly Reloader _reloader;
    private readonly AkkaRolloutNetwork _network;
    private readonly RolloutAgent _agent;
    private readonly SemaphoreSlim _reloaded = new(0);
    private volatile ActorSystem? _system;

    public RolloutService(Reloader reloader, GuardianLink guardian, NodeProblems problems)
    {
        var (node, store) = (new RolloutNode(guardian), RevisionStore.OpenInStateFolder(reloader.Current.Cluster.Name));
        _reloader = reloader;
        _network = new AkkaRolloutNetwork(() => _system!);
        _agent = new RolloutAgent(reloader, store, _network, node, problems, TimeProvider.System);
        Coordinator = new RolloutCoordinator(reloader, _agent, _network, node, TimeProvider.System);
        reloader.Reloaded += _ => _reloaded.Release();
    }

    public RolloutCoordinator Coordinator { get; }

    /// <summary>Called for each new actor system.</summary>
    public void Attach(ActorSystem system)
    {
        _system = system;
        AkkaRolloutNetwork.Listen(system, _agent);
    }

    /// <summary>Call after the first <see cref="Attach"/>.</summary>
    public async Task RunAsync(Task stop)
    {
        IReadOnlyList<RolloutPeer> known = [];
        for (var tick = 0L; !stop.IsCompleted; tick++)
        {
            var hasReloaded = await _reloaded.WaitAsync(_reloader.Current.Admin.Apply is null ? Timeout.InfiniteTimeSpan : Tick);
            var members = _network.Members;
            if (hasReloaded || tick % TicksPerPoll == 0 || _agent.HasExpiredTrial || !members.SequenceEqual(known))
                await _agent.SynchronizeAsync();
            known = members;
        }
    }
}
