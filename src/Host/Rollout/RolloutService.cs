using Akka.Actor;
using HaActors.Actors;
using HaActors.Host.Commands;
using HaActors.Host.Joining;

namespace HaActors.Host.Rollout;

/// <summary>
/// Connects this process's rollout agent and rollout coordinator to the current actor system, and periodically has the agent fetch newer
/// revisions.
/// </summary>
internal sealed class RolloutService
{
    private readonly Reloader _reloader;
    private readonly AkkaRolloutNetwork _network;
    private readonly RolloutAgent _agent;
    private readonly SemaphoreSlim _reloaded = new(0);
    private volatile ActorSystem? _system;

    public RolloutService(Reloader reloader, GuardianLink guardian, NodeServices services)
    {
        var node = new RolloutNode(guardian, services);
        Node = node;
        _reloader = reloader;
        _network = new AkkaRolloutNetwork(() => _system!);
        _agent = new RolloutAgent(reloader, _network, node, services.Problems, TimeProvider.System);
        Coordinator = new RolloutCoordinator(reloader, _agent, _network, node, TimeProvider.System);
        _agent.Files = Coordinator.Files;
        if (!services.IsUpgraded)
            Coordinator.Files.Automatic.RecordStart();
        Joins = new JoinServer(new InvitingNode(reloader, Coordinator, _agent.Follower, _network, Node), TimeProvider.System);
        _agent.Invitations = Joins.Invitations;
        Revoker = new TokenRevoker(Joins.Invitations, _network, node);
        reloader.Downloads.Peers = _network.ToListPeers(
            () => _system is null ? [] : [.. _network.Members.Where(member => member.Name != reloader.Current.Services.Node.Name)]);
        reloader.Reloaded += _ => _reloaded.Release();
    }

    public RolloutCoordinator Coordinator { get; }

    public JoinServer Joins { get; }

    public TokenRevoker Revoker { get; }

    public IRolloutNetwork Network => _network;

    public IRolloutNode Node { get; }

    /// <inheritdoc cref="OriginalComparison.ListOutdatedAsync"/>
    public Task<IEnumerable<string>> ListOutdatedFilesAsync() => _agent.Originals.ListOutdatedAsync();

    public void AcceptUpgrades(IUpgradeAgent upgrades) => _agent.Upgrades = upgrades;

    /// <summary>Called for each new actor system.</summary>
    public void Attach(ActorSystem system)
    {
        _system = system;
        AkkaRolloutNetwork.Listen(system, _agent);
    }

    /// <summary>Polls once, and waits until the next poll is due. Call after the first <see cref="Attach"/>.</summary>
    public async Task PollAsync()
    {
        await _agent.PollAsync();
        await _reloaded.WaitAsync(_reloader.Current.Admin.Apply is null ? Timeout.InfiniteTimeSpan : RolloutAgent.Tick);
    }
}
