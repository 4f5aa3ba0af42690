using System.Collections.Immutable;
using Akka.Actor;
using Akka.Cluster;
using HaActors.Actors;
using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Config;
using HaActors.Host.Admin.Management;
using HaActors.Host.Admin.Petabridge;
using HaActors.Host.Commands;
using HaActors.Host.Peers;
using HaActors.Host.Rollout;
using HaActors.Net.Model;

namespace HaActors.Host.Lifecycle;

/// <summary>
/// One run of this node's actor system (an incarnation) and everything that depends on it. Akka does not let a removed member rejoin the
/// cluster, so after a removal the node starts a new incarnation. The redundancy engine and the data plane keep running meanwhile.
/// </summary>
internal sealed class ActorSystemHost
{
    /// <summary>
    /// The name must be the same on every node, because a guardian addresses its peers by using its own actor path on their address.
    /// </summary>
    public const string GuardianName = "ha";

    /// <summary>
    /// The timeout for a reload. It must exceed the time that a running frontend waits for the first health checks of a new backend.
    /// </summary>
    private static readonly TimeSpan ReconfigureTimeout = TimeSpan.FromSeconds(20);

    private static readonly TimeSpan ProgressTimeout = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan QueryResendInterval = TimeSpan.FromMilliseconds(100);

    private readonly ActorSystem _system;
    private readonly IActorRef _guardian;
    private readonly ActiveSettings _active;

    private ActorSystemHost(ActorSystem system, IActorRef guardian, NodeConsole console, ActiveSettings active)
    {
        _active = active;
        _system = system;
        _guardian = guardian;
        Console = console;
    }

    /// <summary>Executes operator commands. It remains usable after the actor system has been restarted.</summary>
    public NodeConsole Console { get; }

    /// <summary>The target of management commands.</summary>
    public required ManagedNode Managed { get; init; }

    /// <summary>Completes when the actor system has terminated, for any reason.</summary>
    public Task Terminated => _system.WhenTerminated;

    /// <summary>
    /// True if this actor system can no longer join a cluster. If the network is down, it may take several more seconds to terminate.
    /// </summary>
    public bool IsTerminating => Terminated.IsCompleted || Cluster.Get(_system).IsTerminated;

    /// <summary>Starts an actor system, which does not join a cluster yet.</summary>
    /// <param name="beforeActors">Runs between the starts of Akka and of the node's actors.</param>
    public static ActorSystemHost Start(
        Reloader reloader, NodeServices services, NodeEnvironment environment, GuardianLink link, ClusterPort port,
        RejectedPeerLog rejectedPeers, RolloutService rollouts, Action? beforeActors = null)
    {
        var settings = reloader.Current;
        var identity = settings.Cluster.CreateIdentity();
        services = services with { IsClusterAuthenticated = identity is not null, SharesOnlyVips = port.StaysClosed };
        if (identity is not null && settings.Cluster.Tls is { } tls)
            services = services with { ClusterCertificate = tls.ExpiryOf(identity.Certificate, settings.Services.Node.Name) };

        var system = ActorSystemFactory.Create(
            settings, identity, services.Logs, new PeerLossNotifier(services.Redundancy.SuspectNode), port, rejectedPeers,
            new JoinSetup(rollouts.Joins.ServeAsync));
        beforeActors?.Invoke();
        rollouts.Attach(system);
        var guardian = system.ActorOf(NodeGuardian.Props(reloader.Active, services, environment.Timings), GuardianName);
        link.Attach(guardian, Task.WhenAny(guardian.WatchAsync(), system.WhenTerminated));
        var console = new NodeConsole(link, environment.CommandTimeout, reloader)
        {
            ClusterPort = port,
            Worker = new WorkerLink(services.DataPlane),
        };
        var incarnation = new ActorSystemHost(system, guardian, console, reloader.Active)
        {
            Managed = new ManagedNode(console, system)
            {
                Rollouts = rollouts.Coordinator,
                Joins = rollouts.Joins,
                Revoker = rollouts.Revoker,
                Alerts = services.Alerts,
            },
        };
        if (settings.Admin.Petabridge is { } petabridge)
            PetabridgeAdapter.Start(incarnation.Managed, Palettes.All, petabridge.Level, environment.Workers);
        rejectedPeers.Logged += incarnation.Warn;
        _ = incarnation.Terminated.ContinueWith(_ => rejectedPeers.Logged -= incarnation.Warn, TaskScheduler.Default);
        return incarnation;
    }

    /// <summary>Waits until every listener has opened or failed, or the actor system has ended.</summary>
    /// <returns>Null on success, otherwise an error message.</returns>
    public async Task<string?> WaitForStartAsync(ProgressWait progress, TimeSpan timeout, Action onProgress)
    {
        var reply = _guardian.Ask<GuardianMessages.StartResult>(GuardianMessages.GetStartResult.Instance, Timeout.InfiniteTimeSpan);
        if (!await progress.WaitAsync(Task.WhenAny(reply, Terminated), timeout, onProgress))
            return DescribeStall(timeout);
        return reply.IsCompletedSuccessfully ? (await reply).Failure : "the actor system ended before the listeners were open";
    }

    /// <summary>Applies new settings.</summary>
    /// <exception cref="RejoiningException">The actor system ended before the guardian had accepted them.</exception>
    public async Task<GuardianMessages.Reconfigured> ReconfigureAsync(NodeConfiguration next, ProgressWait progress)
    {
        var former = _active.Current.Mailboxes?.Rules;
        var moves = await MoveWatch.StartAsync(next, query => _guardian.Ask<MailboxMessages.Progress>(query, ProgressTimeout));
        using var abandon = new CancellationTokenSource();
        var reply = _guardian.Ask<GuardianMessages.Reconfigured>(
            new GuardianMessages.Reconfigure(next), Timeout.InfiniteTimeSpan, abandon.Token);
        await progress.WaitAsync(Task.WhenAny(reply, Terminated), ReconfigureTimeout);
        if (reply.IsCompletedSuccessfully)
            return moves is null ? await reply : await moves.FinishAsync(await reply, former, next.Mailboxes!.Rules);

        _guardian.Tell(new GuardianMessages.ReloadAbandoned());
        await abandon.CancelAsync();
        _ = reply.ContinueWith(failed => failed.Exception, TaskContinuationOptions.OnlyOnFaulted);
        var isAccepted = ReferenceEquals(_active.Current, next);
        var silence = $"the node did not respond within {ReconfigureTimeout.TotalSeconds:0} s; try again";
        return (isAccepted, Terminated.IsCompleted) switch
        {
            // The actor system ended after the settings were accepted. That counts as success, because the next guardian starts with those
            // settings.
            (true, true) => new(null),
            (true, false) => new(DescribeStall(ReconfigureTimeout)),
            (false, true) => throw new RejoiningException(RejoiningException.Unavailable),
            _ => GuardianMessages.Reconfigured.Refused(silence) with { IsWorthRetrying = true },
        };
    }

    /// <inheritdoc cref="GuardianMessages.SuccessorOutlook"/>
    /// <exception cref="TimeoutException">The node is not a member of a cluster yet.</exception>
    public async Task<bool> MayHaveSuccessorAsync(TimeSpan timeout)
    {
        try
        {
            var query = new GuardianMessages.GetSuccessorOutlook();
            return (await _guardian.Ask<GuardianMessages.SuccessorOutlook>(query, timeout)).MayHaveSuccessor;
        }
        catch (Exception e) when (e is AskTimeoutException or TaskCanceledException)
        {
            throw new TimeoutException("the node is still joining its cluster; try again later", e);
        }
    }

    /// <summary>Adds a warning to the cluster-wide event log.</summary>
    /// <param name="subject">The subject by which operators can filter for the event.</param>
    public void Warn(string subject, string text) => _guardian.Tell(new EventMessages.WarningRaised(subject, text));

    /// <summary>"HOST:PORT" of each member of this node's cluster. Empty if the node has not joined one.</summary>
    public ImmutableArray<string> Members => NodeGuardian.MembersOf(_system);

    /// <summary>Queries another node for the members of its cluster. Returns empty if it has not joined one, and null on timeout.</summary>
    public async Task<ImmutableArray<string>?> QueryMembersAsync(HostPort node, CancellationToken cancellation)
    {
        var self = Cluster.Get(_system).SelfAddress;
        var guardian = _system.ActorSelection(
            new RootActorPath(new Address(self.Protocol, self.System, node.UriHost, node.Port)) / "user" / GuardianName);
        var query = new ClusterMessages.AskCluster($"{self.Host}:{self.Port}");
        IActorRef replyTo = ActorRefs.Nobody;
        object Ask(IActorRef future)
        {
            replyTo = future;
            return query;
        }

        var reply = guardian.Ask<ClusterMessages.ClusterHere>(Ask, JoinPolicy.ReplyTimeout, cancellation);
        try
        {
            // Resend, because a starting node listens before its guardian can reply.
            while (await Task.WhenAny(reply, Task.Delay(QueryResendInterval, CancellationToken.None)) != reply)
                guardian.Tell(query, replyTo);

            return (await reply).Members;
        }
        catch (Exception e) when (e is AskTimeoutException or OperationCanceledException or InvalidCastException)
        {
            return null;
        }
    }

    /// <summary>Joins another node's cluster, or forms a new one by joining itself. Completes when this node is a member.</summary>
    public Task JoinAsync(HostPort node)
    {
        var cluster = Cluster.Get(_system);
        return cluster.JoinAsync(cluster.SelfAddress.WithHost(node.UriHost).WithPort(node.Port));
    }

    /// <summary>Releases the VIPs, stops accepting and drains. Returns false if that takes longer than the timeout.</summary>
    public async Task<bool> StopServingAsync(GuardianMessages.StopGracefully stop, TimeSpan timeout)
    {
        try
        {
            await _guardian.Ask<GuardianMessages.StoppedGracefully>(stop, timeout);
            return true;
        }
        catch (AskTimeoutException)
        {
            return false;
        }
    }

    /// <summary>Leaves the cluster, so that peers need not wait for failure detection, and terminates the actor system.</summary>
    public Task LeaveAsync() => CoordinatedShutdown.Get(_system).Run(CoordinatedShutdown.ClusterLeavingReason.Instance);

    private static string DescribeStall(TimeSpan timeout) =>
        $"the listeners were not open after {timeout.TotalSeconds:0} s without progress";
}
