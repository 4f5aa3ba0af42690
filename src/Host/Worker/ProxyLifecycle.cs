using HaActors.Host.Lists;
using HaActors.Net.Native;
using HaActors.Net.Traffic;
using HaActors.Proxy.Protocol;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Worker;

/// <summary>
/// Holds the state of the proxy, and starts workers with it. Used by the control thread, except for <see cref="IProxyWorker"/>,
/// <see cref="Detach"/> and <see cref="Reattach"/>.
/// </summary>
internal sealed partial class ProxyLifecycle : IProxyWorker, IDisposable
{
    // Owns the grants of the previous program.
    private const string PreviousProgram = "";

    private readonly ControlThread _control;
    private readonly WorkerOptions _options;
    private readonly ILogger _logger;
    private readonly ResourceBroker _broker;
    private readonly TaskCompletionSource<WorkerStarted> _started = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ManualResetEventSlim _attached = new(initialState: true);
    private volatile WorkerFailure? _failure;
    private string _sandbox = "";

    // During an upgrade: the worker that has started, and gets its settings only when the upgrade is committed.
    private WorkerProcess? _successor;

    public ProxyLifecycle(ControlThread control, WorkerOptions options, ProxyHandoff? inherited, ILogger logger)
    {
        _control = control;
        _options = options with { Loops = inherited?.Loops ?? options.Loops };
        _logger = logger;
        _broker = new ResourceBroker(inherited?.Broker, TimeProvider.System);
        Standby = new StandbyBroker([.. options.Command[..^1], BrokerProgram.Subcommand], _broker.ForStandby, logger);
        _broker.Grants.Changed += Standby.Update;
        _broker.Grants.Set(PreviousProgram, inherited?.Grants ?? BrokerGrants.None);
        _broker.Start();
        Workers = new WorkerSet(control, cause => Report(new WorkerFailure(cause, HasRun: true)), logger)
        {
            EndedCounters = inherited?.EndedCounters,
        };
        OldLoad = new OldWorkerLoad(control, Workers, Rates);
        Placement = new PlacementState(Workers);
        Flags = new FlagFileState(control, Workers);
        KeySets = new WorkerKeySets(control, Workers);
        Listeners = new ListenerState(_options.Loops, inherited?.Listeners ?? [], logger);
        Lists = new RuntimeLists(request => Workers.Current?.Apply(request), SettingsFiles.ReadList, inherited?.Lists ?? []);
        Configuration = new ConfigurationState(Listeners, _broker.Grants, Lists);
        Quic = new QuicEndpointSet(control, Workers, Configuration, _options, logger);
        Counters = new CounterState(control, Workers, Listeners, Configuration);
        Log = new LogState(_broker);
        GeoIp = new GeoIpState(control, Workers);
        Shared = new SharedState(control, Workers, Configuration, Rates);
        foreach (var descriptor in inherited?.Descriptors ?? [])
            FileDescriptor.SetCloseOnExec(descriptor);
        if (inherited?.Standby is { } previous)
            StandbyBroker.Dismiss(previous);
        control.Post(() =>
        {
            foreach (var worker in inherited?.Workers ?? [])
                Workers.Adopt(worker);
            foreach (var endpoint in inherited?.Quic ?? [])
                Quic.Adopt(endpoint);
            Counters.Refresh();
            if ((inherited is null ? TryStartWorker() : TryPrepareSuccessor()) is { } error)
                _started.TrySetException(error);
        });
    }

    public WorkerSet Workers { get; }

    public OldWorkerLoad OldLoad { get; }

    public SavedRates Rates { get; } = new();

    public PlacementState Placement { get; }

    public FlagFileState Flags { get; }

    public WorkerKeySets KeySets { get; }

    public StandbyBroker Standby { get; }

    public ListenerState Listeners { get; }

    public QuicEndpointSet Quic { get; }

    public CounterState Counters { get; }

    public ConfigurationState Configuration { get; }

    public RuntimeLists Lists { get; }

    public LogState Log { get; }

    public GeoIpState GeoIp { get; }

    public SharedState Shared { get; }

    public bool IsStopping { get; set; }

    public bool IsDisposed { get; private set; }

    public Task<WorkerStarted> Started => _started.Task;

    public WorkerFailure? Failure => _failure;

    public Action<WorkerFailure?>? Observer { get; set; }

    public void Restart() => _control.Post(() =>
    {
        if (Workers.Current is null && !IsDisposed)
            TryStartWorker();
    });

    /// <summary>Replaces a worker that has ended without waiting for the actors, so that a worker can confirm a configuration.</summary>
    public void ReplaceEndedWorker()
    {
        Workers.RemoveCurrentIfEnded();
        if (Workers.Current is null && _failure is not null)
            TryStartWorker();
    }

    /// <summary>Starts a worker and makes it the current one. The previous one accepts clients until <see cref="RetireOld"/>.</summary>
    /// <exception cref="WorkerStartException">Nothing has changed.</exception>
    public void StartWorker(bool isTransparent) => Promote(Launch(isTransparent));

    /// <inheritdoc cref="WorkerProxy.TakeOver"/>
    public string? TakeOver()
    {
        var successor = _successor ?? Workers.FindResumable();
        _successor = null;
        try
        {
            if (successor is not null)
                Promote(successor);
        }
        catch (WorkerStartException error)
        {
            LogSuccessorFailed(_logger, successor!.Id, error.Message);
        }

        return Workers.Current is null ? TryStartWorker()?.Message : null;
    }

    public void RetireOld()
    {
        OldLoad.Start(Workers.RetireOld());
        Placement.CloseUnrouted(Configuration.Active);
    }

    public void RetireInherited()
    {
        Listeners.CloseInherited();
        RetireOld();
        _broker.Grants.Set(PreviousProgram, BrokerGrants.None);
    }

    /// <inheritdoc cref="WorkerProxy.Detach"/>
    public ProxyHandoff Detach()
    {
        // Waits for a stopped old worker here, while the control thread still serves the current one.
        _control.Run(() => Task.WhenAll(Workers.Old.Select(old => old.RunAsync(worker => worker.TryReadCounters())))).Wait();
        var handoff = new TaskCompletionSource<ProxyHandoff>(TaskCreationOptions.RunContinuationsAsynchronously);
        _attached.Reset();
        _control.Post(() =>
        {
            DismissSuccessor();
            // The next program would otherwise receive the replies.
            Workers.WaitUntilIdle();
            _broker.Pause();
            handoff.SetResult(new ProxyHandoff(
                _options.Loops, [.. Workers.All.Select(worker => worker.Hold())], Listeners.Hold(), _broker.Queue, _broker.Grants.All)
            {
                EndedCounters = Workers.EndedCounters,
                Standby = Standby.Hold(),
                Quic = Quic.Hold(),
                Lists = Lists.Hold(),
            });
            _attached.Wait();
            Standby.Resume();
            _broker.Start();
        });
        return handoff.Task.GetAwaiter().GetResult();
    }

    public void Reattach() => _attached.Set();

    public void Dispose()
    {
        if (IsDisposed)
            return;
        IsDisposed = true;
        DismissSuccessor();
        OldLoad.Dispose();
        Flags.Dispose();
        Listeners.Dispose();
        Workers.Dispose();
        Quic.Dispose();
        Standby.Dispose();
        _broker.Dispose();
        Log.Dispose();
    }

    private WorkerProcess Launch(bool isTransparent) => Workers.Launch(_options, isTransparent, worker =>
    {
        var started = worker.Initialize(_options.Loops, _options.Limits, _broker.Queue[1]);
        _sandbox = started.Sandbox;
        _started.TrySetResult(started);
    });

    private void Promote(WorkerProcess worker)
    {
        Workers.Promote(worker, Replay);
        Quic.Update();
    }

    private void Replay(WorkerProcess worker)
    {
        Shared.Replay(worker);
        KeySets.Replay(worker);
        Log.Replay(worker);
        GeoIp.Replay(worker);
        worker.Send(new WorkerRequest.SetStopping(IsStopping));
        Flags.Replay(worker);
        Configuration.Replay(worker);
        if (Configuration.HasStickTables)
            Workers.CopyStickEntries(worker);
        foreach (var accepting in Workers.All.Where(each => !each.IsRetired))
            Rates.CopyFrom(accepting);
        OldLoad.SendTo(worker);
        Placement.Replay(worker);
        // Last, because the worker then accepts clients.
        Rates.Replay(worker, accept: () => Listeners.Replay(worker));
        // Unlike the commands, this call fails if the worker has ended meanwhile.
        Counters.Subscribe(worker);
        LogStarted(_logger, worker.Id, _sandbox);
    }

    private WorkerStartException? TryPrepareSuccessor()
    {
        // A worker that runs already answers this request without any change.
        var describe = new WorkerRequest.Start(WorkerJson.Build, _options.Loops, _options.Limits);
        if (_options.ResumesWorker && Workers.FindResumable() is { } previous && previous.CallOr(null!, describe) is { } started)
        {
            _sandbox = started.Sandbox;
            _started.SetResult(started);
            return null;
        }

        try
        {
            _successor = Launch(_options.NeedsTransparentSockets);
            return null;
        }
        catch (WorkerStartException error)
        {
            return error;
        }
    }

    private void DismissSuccessor()
    {
        _successor?.Dispose();
        _successor = null;
    }

    private WorkerStartException? TryStartWorker()
    {
        try
        {
            StartWorker(Started.IsCompleted ? Configuration.NeedsTransparentSockets : _options.NeedsTransparentSockets);
            Report(null);
            return null;
        }
        catch (WorkerStartException error)
        {
            Report(new WorkerFailure(error.Message, HasRun: false));
            return error;
        }
    }

    private void Report(WorkerFailure? failure)
    {
        var isNews = failure is not null || _failure is not null;
        _failure = failure;
        if (isNews)
            Observer?.Invoke(failure);
    }

    [LoggerMessage(LogLevel.Information, "Worker {Id} carries the traffic: {Sandbox}")]
    private static partial void LogStarted(ILogger logger, int id, string sandbox);

    [LoggerMessage(LogLevel.Warning, "Worker {Id} did not accept the settings, so another one starts: {Reason}")]
    private static partial void LogSuccessorFailed(ILogger logger, int id, string reason);
}
