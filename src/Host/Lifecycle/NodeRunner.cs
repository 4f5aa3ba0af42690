using HaActors.Actors;
using HaActors.Actors.Admin;
using HaActors.Config;
using HaActors.Config.Values;
using HaActors.Host.Admin;
using HaActors.Host.Admin.Management;
using HaActors.Host.Alerts;
using HaActors.Host.Commands;
using HaActors.Host.Common;
using HaActors.Host.Peers;
using HaActors.Host.Preflight;
using HaActors.Host.Rollout;
using HaActors.Host.State;
using HaActors.Host.Upgrade;
using HaActors.Host.Worker;
using HaActors.Net.Common;
using HaActors.Net.Status;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Lifecycle;

/// <summary>Runs a node until it receives a stop signal. Starts a new actor system whenever the current one terminates.</summary>
/// <param name="upgrades">Null if the node shares its process, and so cannot replace the program.</param>
internal sealed partial class NodeRunner(Reloader reloader, NodeServices services, NodeEnvironment environment, UpgradeSteps? upgrades)
    : IRunningNode
{
    /// <summary>How often a start continues with a new actor system. The cluster removes a member that is too busy to respond.</summary>
    private const int MaxRestartsDuringStart = 3;

    /// <summary>How long a start may make no progress.</summary>
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(20);

    /// <summary>The time for releasing the VIPs and closing the listeners, in addition to the shutdown timeout.</summary>
    private static readonly TimeSpan ReleaseReserve = TimeSpan.FromSeconds(7);

    /// <summary>The time for leaving the cluster, even if the connections have used up the shutdown timeout.</summary>
    private static readonly TimeSpan LeaveReserve = TimeSpan.FromSeconds(4);

    /// <summary>How much longer than the shutdown timeout systemd is asked to wait: both reserves, and the disposal of services.</summary>
    private static readonly TimeSpan ExitReserve = TimeSpan.FromSeconds(45);

    /// <summary>How long an operator's request waits for the actor system to be restarted.</summary>
    private static readonly TimeSpan RejoinWait = TimeSpan.FromSeconds(2);

    private readonly ILogger _logger = services.Logs.CreateLogger("host");
    private readonly GuardianLink _link = new(RejoinWait);
    private readonly Backoff _backoff = new(environment.Time);
    private readonly NodeRequests _requests = environment.Requests;
    private readonly SystemdNotifier _systemd = environment.Systemd;
    private readonly ClusterPort _port = new(reloader.Current, services.Logs.CreateLogger("cluster"));
    private readonly RejectedPeerLog _rejectedPeers = new(services.Logs.CreateLogger("cluster"), environment.Time);
    private readonly TaskCompletionSource _started = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly RunMarker _marker =
        new(environment.StateFolder is { } folder ? Path.Combine(folder, RunMarker.FileName) : null, services.IsUpgraded);

    // Held while an upgrade executes the next program, so that the actor system that it has ended is not restarted.
    private readonly SemaphoreSlim _upgrading = new(1, 1);

    private volatile ActorSystemHost? _incarnation;
    private Task _joinDelay = Task.CompletedTask;

    /// <summary>Whether this node has left its cluster for another one.</summary>
    private bool _isSwitchingCluster;

    bool IRunningNode.IsStopping => _requests.StopRequested.IsCompleted;

    /// <summary>Completes when the node has begun to serve.</summary>
    public Task Started => _started.Task;

    /// <summary>The current actor system. Available after <see cref="Started"/>.</summary>
    public ManagedNode Node => _incarnation!.Managed;

    private NodePause Pause => field ??= new(services, _link, () => _requests.StopRequested.IsCompleted);

    private HostSettings Settings => reloader.Current;

    private ReloadQueue Reloads => field ??= new(ReloadAsync);

    private RolloutService Rollouts => field ??= new(reloader, _link, services);

    /// <summary>Runs until a stop is requested and returns the exit status.</summary>
    /// <param name="awaitWorker">Blocks until the worker runs. Null if it does already.</param>
    /// <param name="errors">Receives the error message if the start fails.</param>
    public async Task<int> RunAsync(Action? awaitWorker, TextWriter errors)
    {
        // Bind the admin listeners first, so that a node that fails to bind them exits before it ever contacts the cluster.
        await using var admin = new AdminEndpoints(reloader, services.Intent, services.Tally, services.Logs)
        {
            Certificates = services.Certificates,
            Workers = environment.Workers,
        };
        if (admin.Configure(Settings.Admin) is { } unavailable)
        {
            errors.WriteLine($"haactors: {unavailable}");
            return ExitStatus.StartFailed;
        }

        reloader.ConfigureAdmin = admin.Configure;
        reloader.Problems = services.Problems;
        ReportOmittedPages();
        reloader.Reloaded += _ => ReportOmittedPages();
        _port.OpenForPeersOn(services.Wire);
        _rejectedPeers.Rejected += cause => services.Tally.Increment("connections", "refused", CountersActor.KindOf(cause));
        upgrades?.Inherit(Pause);
        var members = new MemberMonitor(reloader, Rollouts.Network, services);
        _ = StopWhenRetiredAsync();
        ActorSystemHost incarnation;
        try
        {
            incarnation = StartActors(awaitWorker);
        }
        catch (Exception e) when (Settings.Akka.Length > 0 && e is not (WorkerStartException or StartFailedException))
        {
            // Errors in the akka block surface only here at startup, because only Akka can validate the values of its own keys.
            errors.WriteLine($"haactors: cannot start with these akka settings: {PrintableText.From(e.GetBaseException().Message)}");
            return ExitStatus.BadConfiguration;
        }

        admin.AttachNodeToPbm(incarnation.Managed);
        var started = WaitForStartAsync(incarnation, next => admin.AttachNodeToPbm((incarnation = next).Managed));
        _ = DiscoverClusterAsync(incarnation, wasRemoved: false);
        await Task.WhenAny(started, _requests.StopRequested);
        if (started.IsCompleted && await started is { } failure)
        {
            errors.WriteLine($"haactors: {failure}");

            // The previous program has to take over again without waiting for the actors to leave.
            upgrades?.Abandon();
            await Task.WhenAny(incarnation.LeaveAsync(), environment.DelayAsync(LeaveReserve));
            await StartupCatchUp.ReportFailureAsync(reloader.Loaded, Settings, failure, services.Logs);
            return ExitStatus.StartFailed;
        }

        AttachHost(incarnation);
        admin.AttachNode(incarnation.Managed);
        _requests.ReloadRequested += Reloads.Request;
        upgrades?.AcceptUpgrades(this, Pause, admin, Rollouts);
        LogStarted(_logger, Settings.Services.Node.Name, Settings.Services.Vips.Length, Settings.Services.Frontends.Length);
        if (Settings.AllowsUnauthenticatedPeers)
            LogConfigWarning(_logger, ConfigWarnings.FormatNoAuthWarning(Settings));
        _systemd.NotifyReady();
        environment.Jobs.Start(_requests.StopRequested, ListJobs(members));
        // A stopping node serves its connections until they finish, so it still reloads.
        environment.Jobs.Start(_requests.ForceStopRequested, new BackgroundJob("reloads", TimeSpan.Zero, Reloads.RunNextAsync));
        _started.SetResult();
        while (await Task.WhenAny(_requests.StopRequested, incarnation.Terminated) != _requests.StopRequested)
        {
            await _upgrading.WaitAsync();
            _upgrading.Release();
            if (await RestartAsync() is not { } next)
            {
                _marker.SetLeaving(true);
                _systemd.NotifyStopping(Settings.ShutdownTimeout + ExitReserve);
                await new ActorlessShutdown(Settings, services, _logger).RunAsync(Settings.ShutdownTimeout, _requests.ForceStopRequested);
                return ExitStatus.Success;
            }

            incarnation = next;
            AttachHost(next);
            admin.AttachNode(next.Managed);
        }

        _marker.SetLeaving(true);
        await StopAsync(incarnation);
        return ExitStatus.Success;
    }

    Task<bool> IRunningNode.MayHaveSuccessorAsync() => _incarnation!.MayHaveSuccessorAsync(environment.CommandTimeout);

    async Task IRunningNode.OutsideClusterAsync(Action action)
    {
        await _upgrading.WaitAsync();
        try
        {
            if (_incarnation!.Members.Length > 1)
                await Task.WhenAny(_incarnation.LeaveAsync(), environment.DelayAsync(LeaveReserve));
            _marker.SetLeaving(true);
            action();
        }
        finally
        {
            _marker.SetLeaving(_requests.StopRequested.IsCompleted);
            _upgrading.Release();
        }
    }

    private BackgroundJob[] ListJobs(MemberMonitor members)
    {
        var alerts = new AlertService(Settings.Services.Node.Name, () => _incarnation!.Managed.Console, services, _marker);
        environment.AddFlush(alerts.Runs.End);
        _ = _requests.StopRequested.ContinueWith(_ => alerts.Runs.Stop(), TaskScheduler.Default);
        var address = new NodeAddressMonitor(Settings.Services, environment.ReadInterfaces, OnAddressLost, _logger);
        return
        [
            new("alerts", TimeSpan.Zero, alerts.PollAsync),
            new("rollouts", TimeSpan.Zero, Rollouts.PollAsync),
            new("lists", TimeSpan.Zero, new DownloadMonitor(reloader, services.Problems).PollAsync),
            new("members", MemberMonitor.Interval, members.PollAsync),
            new("address", NodeAddressMonitor.PollInterval, address.Poll) { WaitsFirst = true },
        ];
    }

    /// <returns>Null once the node serves, otherwise an error message.</returns>
    private async Task<string?> WaitForStartAsync(ActorSystemHost incarnation, Action<ActorSystemHost> onRestarted)
    {
        var timeout = services.IsUpgraded ? UpgradeArrival.ListenTimeout : StartTimeout;
        Task<string?> ListenAsync() =>
            incarnation.WaitForStartAsync(environment.Progress, timeout, () => _systemd.NotifyProgress(3 * timeout));
        var failure = await ListenAsync();
        for (var i = 0; i < MaxRestartsDuringStart && failure is not null && incarnation.Terminated.IsCompleted; i++)
        {
            if (await RestartAsync() is not { } next)
                break;
            onRestarted(incarnation = next);
            failure = await ListenAsync();
        }

        return upgrades is null ? failure : await upgrades.TakeOverAsync(Pause, failure);
    }

    private ActorSystemHost StartActors(Action? beforeActors = null) =>
        ActorSystemHost.Start(reloader, services, environment, _link, _port, _rejectedPeers, Rollouts, beforeActors);

    private void AttachHost(ActorSystemHost incarnation)
    {
        _incarnation = incarnation;
        ApplySettings apply = next => incarnation.ReconfigureAsync(next, environment.Progress);
        reloader.Apply = apply;
        _ = incarnation.Terminated.ContinueWith(_ => reloader.ClearApplyCallback(apply), TaskScheduler.Default);
    }

    private async Task StopWhenRetiredAsync()
    {
        await reloader.Members.Retired;
        LogConfigWarning(_logger, reloader.Members.Displacement ?? MemberList.RetirementNotice);
        _requests.RequestStop();
    }

    private void ReportOmittedPages()
    {
        var warnings = reloader.Loaded.OmittedPages;
        foreach (var warning in warnings)
            LogConfigWarning(_logger, warning);
        if (warnings is [var first, ..])
            services.Problems.Raise(ProblemKind.ErrorPage, "", first);
        else
            services.Problems.Clear(ProblemKind.ErrorPage, "");
    }

    private void OnAddressLost(string text) => _incarnation?.Warn(Settings.Services.Node.Name, text);

    private async Task ReloadAsync()
    {
        _systemd.NotifyReloading();
        await Rollouts.Coordinator.Files.ReloadAsync(reloader.ReloadWithRetryAsync, new RolloutOptions("SIGHUP", _ => { }));
        _systemd.NotifyReady();
    }

    /// <summary>
    /// Starts the next actor system. Returns null if a stop was requested meanwhile. The backoff delays only the join, so that health
    /// checks resume immediately. An actor system that ends during the backoff is restarted after it.
    /// </summary>
    private async Task<ActorSystemHost?> RestartAsync()
    {
        while (await Task.WhenAny(_requests.StopRequested, _joinDelay) != _requests.StopRequested)
        {
            var isSwitchingCluster = _isSwitchingCluster;
            _isSwitchingCluster = false;
            if (!isSwitchingCluster)
                _joinDelay = BackOffAsync();
            try
            {
                var next = StartActors();
                _ = DiscoverClusterAsync(next, wasRemoved: !isSwitchingCluster);
                return next;
            }
            catch (Exception e)
            {
                LogRestartFailed(_logger, e.GetBaseException().Message);
            }
        }

        return null;
    }

    private Task BackOffAsync()
    {
        var wait = _backoff.NextDelay();
        LogRejoining(_logger, wait.TotalSeconds);
        return environment.DelayAsync(wait);
    }

    private async Task DiscoverClusterAsync(ActorSystemHost incarnation, bool wasRemoved)
    {
        await _joinDelay;
        var discovery = new ClusterDiscovery(Settings, incarnation, services.Outside, wasRemoved, environment, _logger)
        {
            Roster = reloader.Members,
            Contacts = new MemberContacts(reloader, Rollouts.Network, services.Wire, _port),
        };
        if (await discovery.RunAsync())
            _isSwitchingCluster = true;
    }

    private async Task StopAsync(ActorSystemHost incarnation)
    {
        var timeout = Settings.ShutdownTimeout;
        _systemd.NotifyStopping(timeout + ExitReserve);
        LogStopping(_logger, Durations.Format(timeout));
        var timedOut = environment.DelayAsync(timeout);
        var drained = incarnation.StopServingAsync(new(timeout, Settings.ClosesIdleStreams), timeout + ReleaseReserve);
        await Task.WhenAny(drained, _requests.ForceStopRequested);
        var left = incarnation.LeaveAsync();
        await Task.WhenAny(left, Task.WhenAll(timedOut, environment.DelayAsync(LeaveReserve)), _requests.ForceStopRequested);
        if (drained.IsCompletedSuccessfully && await drained && left.IsCompleted)
            LogStopped(_logger);
        else
            LogStoppedEarly(_logger);
    }

    [LoggerMessage(LogLevel.Information, "node {Node} serves {Vips} VIPs and {Frontends} frontends")]
    private static partial void LogStarted(ILogger logger, string node, int vips, int frontends);

    [LoggerMessage(LogLevel.Warning, "{Warning}")]
    private static partial void LogConfigWarning(ILogger logger, string warning);

    [LoggerMessage(LogLevel.Error, "cannot restart the actor system: {Reason}")]
    private static partial void LogRestartFailed(ILogger logger, string reason);

    [LoggerMessage(LogLevel.Warning, "this node is out of the cluster and will rejoin in {Seconds:0} s; it keeps its VIPs and connections")]
    private static partial void LogRejoining(ILogger logger, double seconds);

    [LoggerMessage(LogLevel.Information, "stopping; connections have {Timeout} to finish; send a second signal to stop immediately")]
    private static partial void LogStopping(ILogger logger, string timeout);

    [LoggerMessage(LogLevel.Information, "stopped before the graceful shutdown finished (timeout or second signal)")]
    private static partial void LogStoppedEarly(ILogger logger);

    [LoggerMessage(LogLevel.Information, "stopped")]
    private static partial void LogStopped(ILogger logger);
}
