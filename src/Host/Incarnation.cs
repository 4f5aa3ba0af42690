using System.Collections.Immutable;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Cluster;
using Akka.Configuration;
using HaActors.Actors;
using HaActors.Actors.Messages;
using HaActors.Host.Commands;
using HaActors.Host.Config;
using HaActors.Host.Management;
using HaActors.Host.Peers;
using HaActors.Host.Petabridge;
using HaActors.Net.Model;

namespace HaActors.Host;

/// <summary>
/// One actor system of this node with all that hangs on it. A member that was removed from the cluster cannot come back; the
/// node goes on with a new incarnation, while the redundancy engine and the data plane run on undisturbed.
/// </summary>
internal sealed class Incarnation
{
    /// <summary>The same on every node: the guardians talk to those at their own path.</summary>
    public const string GuardianName = "ha";

    /// <summary>Longest wait for an answer to an operator.</summary>
    private static readonly TimeSpan CommandLimit = TimeSpan.FromSeconds(10);

    /// <summary>More than an open frontend waits for a new backend.</summary>
    private static readonly TimeSpan ReconfigureLimit = TimeSpan.FromSeconds(20);

    /// <summary>After which another node is asked again.</summary>
    private static readonly TimeSpan AskInterval = TimeSpan.FromMilliseconds(100);

    private readonly ActorSystem _system;
    private readonly IActorRef _guardian;
    private readonly SettingsInForce _active;

    private Incarnation(ActorSystem system, IActorRef guardian, NodeConsole console, SettingsInForce active)
    {
        _active = active;
        _system = system;
        _guardian = guardian;
        Console = console;
    }

    /// <summary>Answers operators, also on behalf of later incarnations.</summary>
    public NodeConsole Console { get; }

    /// <summary>The target of management commands.</summary>
    public ManagedNode Managed => new(Console, _system);

    /// <summary>Ends when the actor system has ended, for whatever reason.</summary>
    public Task Ended => _system.WhenTerminated;

    /// <summary>Whether it will join no cluster any more. Without a network its end comes seconds later.</summary>
    public bool IsEnding => Ended.IsCompleted || Cluster.Get(_system).IsTerminated;

    /// <summary>It belongs to no cluster yet.</summary>
    public static Incarnation Start(Reloader reloader, NodeServices services, GuardianLink link)
    {
        var settings = reloader.Current;
        var identity = settings.Cluster.Open();
        services = services with { IsClusterAuthenticated = identity is not null };
        if (identity is not null && settings.Cluster.Tls is { } tls)
            services = services with { ClusterCertificate = tls.EndOf(identity.Certificate, settings.Services.Node.Name) };

        var system = SystemOf(settings, identity, lost: new LostPeers(services.Redundancy.SuspectNode));
        var guardian = system.ActorOf(NodeGuardian.Props(reloader.InForce, services, new NodeTimings()), GuardianName);
        link.Attach(guardian, Task.WhenAny(guardian.WatchAsync(), system.WhenTerminated));
        var console = new NodeConsole(link, CommandLimit, reloader);
        var incarnation = new Incarnation(system, guardian, console, reloader.InForce);
        if (settings.Admin.Petabridge is { } petabridge)
            PetabridgeAdapter.Start(incarnation.Managed, Palettes.All, petabridge.Level);
        Strangers.Current.Told += incarnation.Warn;
        _ = incarnation.Ended.ContinueWith(_ => Strangers.Current.Told -= incarnation.Warn, TaskScheduler.Default);
        return incarnation;
    }

    /// <summary>Waits until every listener has been tried.</summary>
    /// <returns>Null: the node serves; else one sentence that says why not.</returns>
    public async Task<string?> StartFailureAsync(TimeSpan limit)
    {
        try
        {
            return (await _guardian.Ask<GuardianMessages.StartResult>(GuardianMessages.GetStartResult.Instance, limit)).Failure;
        }
        catch (AskTimeoutException)
        {
            return $"the listeners were not open after {limit.TotalSeconds:0} s";
        }
    }

    /// <summary>Puts new settings in force.</summary>
    /// <exception cref="RejoiningException">The actor system ended before the guardian had accepted them.</exception>
    public async Task<GuardianMessages.Reconfigured> ReconfigureAsync(ServiceSettings next)
    {
        var reply = _guardian.Ask<GuardianMessages.Reconfigured>(new GuardianMessages.Reconfigure(next), ReconfigureLimit);
        await Task.WhenAny(reply, Ended);
        if (reply.IsCompletedSuccessfully)
            return await reply;

        _ = reply.ContinueWith(failed => failed.Exception, TaskContinuationOptions.OnlyOnFaulted);
        var isAccepted = ReferenceEquals(_active.Pending ?? _active.Current, next);
        return (isAccepted, Ended.IsCompleted) switch
        {
            // The next guardian starts with the accepted settings.
            (true, true) => new(null),
            (true, false) => new($"the listeners were not open after {ReconfigureLimit.TotalSeconds:0} s"),
            (false, true) => throw new RejoiningException(RejoiningException.Unavailable),
            _ => GuardianMessages.Reconfigured.Refused($"the node did not respond within {ReconfigureLimit.TotalSeconds:0} s; try again"),
        };
    }

    /// <summary>Puts a sentence among the events that operators see on every node.</summary>
    /// <param name="subject">What they can ask for to find it.</param>
    public void Warn(string subject, string text) => _guardian.Tell(new EventMessages.Warned(subject, text));

    /// <summary>"HOST:PORT" of the members of this node's cluster; empty: it has none.</summary>
    public ImmutableArray<string> Members => NodeGuardian.MembersOf(_system);

    /// <summary>The members of the cluster that another node belongs to; empty: it has none; null: no answer in time.</summary>
    public Task<ImmutableArray<string>?> MembersAroundAsync(HostPort node, TimeSpan limit) => AskMembersAsync(_system, node, limit);

    /// <summary>As <see cref="MembersAroundAsync"/>, asked by an actor system that lives for this question only.</summary>
    public static async Task<ImmutableArray<string>?> MembersAroundLostAsync(HostSettings settings, HostPort node, TimeSpan limit)
    {
        await using var visitor = new ClusterVisitor(settings);
        return await visitor.MembersAroundAsync(node, limit);
    }

    /// <param name="last">Goes over everything else.</param>
    /// <param name="lost">Null: nobody.</param>
    public static ActorSystem SystemOf(HostSettings settings, PeerIdentity? identity, string last = "{}", LostPeers? lost = null)
    {
        var all = ConfigurationFactory.ParseString(AkkaConfigBuilder.Build(settings));
        if (settings.Akka.Length > 0)
            all = ConfigurationFactory.ParseString(settings.Akka).WithFallback(all);

        var setup = identity is null ? ActorSystemSetup.Empty : ActorSystemSetup.Empty.And(identity);
        setup = setup.And(BootstrapSetup.Create().WithConfig(ConfigurationFactory.ParseString(last).WithFallback(all)));
        return ActorSystem.Create(settings.Cluster.Name, lost is null ? setup : setup.And(lost));
    }

    /// <summary>As <see cref="MembersAroundAsync"/>, by any actor system.</summary>
    public static async Task<ImmutableArray<string>?> AskMembersAsync(ActorSystem system, HostPort node, TimeSpan limit)
    {
        var self = Cluster.Get(system).SelfAddress;
        var guardian = system.ActorSelection(
            new RootActorPath(new Address(self.Protocol, self.System, node.Host, node.Port)) / "user" / GuardianName);
        var question = new ClusterMessages.AskCluster($"{self.Host}:{self.Port}");
        IActorRef asker = ActorRefs.Nobody;
        object Ask(IActorRef future)
        {
            asker = future;
            return question;
        }

        var answer = guardian.Ask<ClusterMessages.ClusterHere>(Ask, limit, CancellationToken.None);
        try
        {
            // A node that starts listens before it has anybody to answer.
            while (await Task.WhenAny(answer, Task.Delay(AskInterval)) != answer)
                guardian.Tell(question, asker);

            return (await answer).Members;
        }
        catch (Exception e) when (e is AskTimeoutException or TaskCanceledException or InvalidCastException)
        {
            return null;
        }
    }

    /// <summary>Joins the cluster of another node, or founds one by joining itself; ends when the cluster has taken this node in.</summary>
    public Task JoinAsync(HostPort node)
    {
        var cluster = Cluster.Get(_system);
        return cluster.JoinAsync(cluster.SelfAddress.WithHost(node.Host).WithPort(node.Port));
    }

    /// <summary>Releases the addresses, stops accepting and drains; false: not done within <paramref name="drainLimit"/> and what the guardian adds.</summary>
    public async Task<bool> StopServingAsync(TimeSpan drainLimit, TimeSpan limit)
    {
        try
        {
            await _guardian.Ask<GuardianMessages.StoppedGracefully>(new GuardianMessages.StopGracefully(drainLimit), limit);
            return true;
        }
        catch (AskTimeoutException)
        {
            return false;
        }
    }

    /// <summary>Leaves the cluster, so that the others need not wait to find this node missing, and ends the actor system.</summary>
    public Task LeaveAsync() => EndAsync(_system);

    /// <summary>As <see cref="LeaveAsync"/>, of any actor system.</summary>
    public static Task EndAsync(ActorSystem system) => CoordinatedShutdown.Get(system).Run(CoordinatedShutdown.ClusterLeavingReason.Instance);
}
