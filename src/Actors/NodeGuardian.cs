using System.Collections.Immutable;
using Akka.Actor;
using HaActors.Actors.Common;
using HaActors.Actors.Guardian;
using HaActors.Actors.Intent;
using HaActors.Actors.Messages;

namespace HaActors.Actors;

/// <summary>
/// The root of a node's actors, created by the host under the same name on every node. Its children know only their parent, which routes
/// their messages as <see cref="NodeActors"/> specifies. The redundancy engine and the data plane keep serving while actors restart.
/// </summary>
public sealed class NodeGuardian : UntypedActor, IWithTimers
{
    private readonly ActiveSettings _settings;
    private readonly ChildRouter _children;
    private readonly ChildRecovery _recovery;
    private readonly ReloadCoordinator _reload;

    public NodeGuardian(ActiveSettings settings, NodeServices services, NodeTimings timings)
        : this(settings, services, NodeActors.CreateChildSpecs(settings, services, timings))
    {
    }

    internal NodeGuardian(ActiveSettings settings, NodeServices services, IEnumerable<ChildSpec> children)
    {
        _settings = settings;
        _children = new ChildRouter(Context, children, settings);
        _recovery = new ChildRecovery(_children, () => Timers, services.Time);
        _reload = new ReloadCoordinator(_children, settings, services);
        _reload.Start();
    }

    public ITimerScheduler Timers { get; set; } = null!;

    /// <param name="settings">The active settings. Like the services, they outlive the actor system.</param>
    public static Props Props(ActiveSettings settings, NodeServices services, NodeTimings timings) =>
        Akka.Actor.Props.Create(() => new NodeGuardian(settings, services, timings));

    /// <summary>Returns the sorted "HOST:PORT" of every member that is up. Empty if this node is not a member.</summary>
    public static ImmutableArray<string> MembersOf(ActorSystem system)
    {
        var cluster = Akka.Cluster.Cluster.Get(system);
        var up =
            cluster.State.Members.Where(member => member.Status == Akka.Cluster.MemberStatus.Up).Select(member => member.Address).ToList();
        return up.Contains(cluster.SelfAddress)
            ? [.. up.Select(address => $"{address.Host}:{address.Port}").Order(StringComparer.Ordinal)]
            : [];
    }

    protected override SupervisorStrategy SupervisorStrategy() => _recovery;

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case ClusterMessages.AskCluster:
                Sender.Tell(new ClusterMessages.ClusterHere(MembersOf(Context.System)));
                break;
            case ClusterMessages.UnreadableMessage:
                break;
            case GuardianMessages.GetStartResult:
                _reload.OnGetStartResult(Sender);
                break;
            case GuardianMessages.Reconfigure reconfigure:
                _reload.OnReconfigure(reconfigure.Next, Sender);
                break;
            case GuardianMessages.ReloadAbandoned:
                _reload.OnReloadAbandoned();
                break;
            case Terminated terminated:
                _recovery.OnTerminated(terminated);
                break;
            case var _ when LateMessages.IsOutdated(message, _settings.Effective):
                break;
            case TrafficMessages.ListenersReady ready:
                _reload.OnListenersReady(ready);
                _children.Route(ready);
                break;
            case OperatorIntent or ServerMessages.DiscoveredServersChanged:
                _reload.OnServerSourcesChanged();
                _children.Route(message);
                break;
            case CanaryMessages.LeasesChanged changed:
                _reload.OnLeasesChanged(changed.Leases);
                break;
            case ChildRecovery.RecoveryDue due:
                _recovery.OnDue(due);
                break;
            case GuardianMessages.StopGracefully:
                _reload.IsShuttingDown = true;
                _children.Route(message);
                break;
            default:
                if (!_children.Route(message))
                    Unhandled(message);
                break;
        }
    }
}
