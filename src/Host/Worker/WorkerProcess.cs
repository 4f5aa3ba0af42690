using System.Text.Json;
using HaActors.Host.Worker.Replies;
using HaActors.Net.Common;
using HaActors.Net.Model;
using HaActors.Net.Native;
using HaActors.Net.Native.Processes;
using HaActors.Net.Traffic;
using HaActors.Proxy.Protocol;
using HaActors.Proxy.Sandbox;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Worker;

/// <summary>A worker has ended, or was killed because it hung or broke the protocol.</summary>
internal sealed class WorkerEndedException() : Exception("the worker has ended");

/// <summary>One worker, as the node sees it. Used by the control thread, and by the jobs of <see cref="RunAsync"/>.</summary>
internal sealed partial class WorkerProcess : IDisposable
{
    // The largest reply has the counters of every server.
    public const int MaxReplyLength = 128 << 20;

    private readonly ChildProcess _child;
    private readonly int _control;
    private readonly int _lifeline;
    private readonly ControlChannel _channel;
    private readonly WorkerMonitor _monitor;
    private readonly ILogger _logger;
    private readonly CounterChanges _changes = new();
    private readonly Lock _callLock = new();
    private bool _hasReadCounters;
    private bool _isDisposed;

    private WorkerProcess(ChildProcess child, int control, int lifeline, int generation, ILogger logger)
    {
        _child = child;
        _control = control;
        _lifeline = lifeline;
        _channel = new ControlChannel(control);
        _monitor = new WorkerMonitor(child, control, logger);
        _logger = logger;
        Generation = generation;
    }

    public int Id => _child.Id;

    /// <summary>Counts the workers of the service, from 0.</summary>
    public int Generation { get; }

    /// <summary>Whether it can bind to a client's address.</summary>
    public bool HasTransparentSockets { get; private init; }

    /// <summary>The <see cref="Environment.TickCount64"/> at which an old worker is stopped despite its sessions; null for never.</summary>
    public long? Deadline { get; set; }

    /// <summary>True once it has closed its listeners.</summary>
    public bool IsRetired { get; private set; }

    /// <summary>Completes with the cause when the worker has ended, such as "was killed by signal 9".</summary>
    public Task<string> Ended => _monitor.Ended;

    /// <summary>The last counters that were read; null before the first.</summary>
    public DataPlaneCounters? Counters { get; private set; }

    /// <summary>The open sessions according to <see cref="Counters"/>.</summary>
    public long Sessions => Counters?.Frontends.Sum(frontend => frontend.Sessions) ?? 0;

    /// <inheritdoc cref="HeldWorker.Build"/>
    public Guid? Build { get; private init; } = WorkerJson.Build;

    /// <summary>Completes when the jobs that <see cref="RunAsync"/> has queued so far have ended. Never fails.</summary>
    public Task Idle { get; private set; } = Task.CompletedTask;

    private int WorkerLifeline { get; init; }

    /// <summary>Starts the process without waiting for it. The first call must be <see cref="Initialize"/>.</summary>
    /// <exception cref="LinuxException">The process cannot be started.</exception>
    public static WorkerProcess Launch(WorkerOptions options, int generation, bool isTransparent, ILogger logger)
    {
        List<int> opened = [];
        try
        {
            var (control, workerControl) = UnixSockets.CreatePair(UnixSocketType.Stream);
            opened.AddRange([control, workerControl]);
            var (lifeline, workerLifeline) = UnixSockets.CreatePair(UnixSocketType.Stream);
            opened.AddRange([lifeline, workerLifeline]);
            var child = WorkerLauncher.Start(options.Command, workerControl, isTransparent);
            opened = [workerControl];
            return new WorkerProcess(child, control, lifeline, generation, logger)
            {
                HasTransparentSockets = isTransparent,
                WorkerLifeline = workerLifeline,
            };
        }
        finally
        {
            FileDescriptor.CloseAll(opened);
        }
    }

    /// <summary>Takes over a worker of the previous program.</summary>
    public static WorkerProcess Adopt(HeldWorker held, ILogger logger) =>
        new(ChildProcess.Adopt(held.Id, held.Output), held.Control, held.Lifeline, held.Generation, logger)
        {
            IsRetired = held.IsRetired,
            Build = held.Build,
            HasTransparentSockets = held.HasTransparentSockets,
            Deadline = held.Deadline,
        };

    /// <summary>See <see cref="WorkerMonitor.OnSilence"/>.</summary>
    /// <param name="isClosing">While it returns true, the worker is killed as soon as it is silent.</param>
    public void WatchSilence(Action<bool> observer, Func<bool> isClosing) => _monitor.OnSilence = isSilent =>
    {
        observer(isSilent);
        if (isSilent && isClosing())
            _monitor.Kill("stopped responding");
    };

    /// <summary>
    /// Runs a job that calls this worker. The jobs of a retired worker run in order on another thread, so that a stopped one delays no
    /// request to the others. Otherwise the job runs at once.
    /// </summary>
    public Task<T> RunAsync<T>(Func<WorkerProcess, T> job)
    {
        if (!IsRetired)
            return Task.FromResult(job(this));
        var result = Idle.ContinueWith(_ => job(this), default, TaskContinuationOptions.LongRunning, TaskScheduler.Default);
        Idle = Task.WhenAny(result);
        return result;
    }

    /// <inheritdoc cref="RunAsync"/>
    public Task PostAsync(Action<WorkerProcess> job) => RunAsync(worker =>
    {
        job(worker);
        return true;
    });

    public HeldWorker Hold() => new(Id, Generation, IsRetired, (int)_child.Output.Handle, _control, _lifeline)
    {
        DeliversMail = true,
        Build = Build,
        HasTransparentSockets = HasTransparentSockets,
        PlacesUsers = true,
        Deadline = Deadline,
    };

    /// <inheritdoc cref="Call"/>
    public WorkerStarted Initialize(int loops, ProxyLimits limits, int broker)
    {
        try
        {
            return Call(new WorkerRequest.Start(WorkerJson.Build, loops, limits), [broker, WorkerLifeline]);
        }
        finally
        {
            _ = FileDescriptor.Close(WorkerLifeline);
        }
    }

    /// <summary>Sends a request and waits for the reply. A worker whose reply is not valid is killed.</summary>
    /// <param name="check">Throws <see cref="InvalidDataException"/> if the reply is not plausible.</param>
    /// <exception cref="ListenException">The worker has rejected the request.</exception>
    /// <exception cref="WorkerEndedException">The worker has not replied.</exception>
    public T Call<T>(WorkerRequest<T> request, ReadOnlySpan<int> descriptors = default, Action<T>? check = null) =>
        Exchange(request, descriptors, check);

    /// <summary>Sends a query. Returns the fallback if the worker has ended or cannot answer.</summary>
    public T CallOr<T>(T fallback, WorkerRequest<T> request, Action<T>? check = null) => ExchangeOr(fallback, request, check);

    /// <inheritdoc cref="CallOr"/>
    public T Ask<T>(ProxyQuery<T> query) => ExchangeOr(query.CreateFallback(), new WorkerRequest.Ask(query), check: null);

    private static string NameOf(WorkerRequest request) =>
        request is WorkerRequest.Ask ask ? ask.Query.GetType().Name : request.GetType().Name;

    private T Exchange<T>(WorkerRequest request, ReadOnlySpan<int> descriptors, Action<T>? check)
    {
        using var turn = _callLock.EnterScope();
        if (_isDisposed)
            throw new WorkerEndedException();
        var json = JsonSerializer.SerializeToUtf8Bytes(request, WorkerJson.Trusted);
        RequestFailure failure;
        try
        {
            _monitor.BeginCall();
            _channel.Send(json, descriptors);
            json = _channel.Receive(MaxReplyLength);
            if (!json.AsSpan().StartsWith(RequestFailure.JsonPrefix))
            {
                var reply = JsonSerializer.Deserialize<T>(json, WorkerJson.Untrusted) ?? throw new InvalidDataException("it is null");
                check?.Invoke(reply);
                return reply;
            }

            failure = JsonSerializer.Deserialize<RequestFailure>(json, WorkerJson.Untrusted)!;
        }
        catch (Exception error)
        {
            _monitor.Kill(error is EndOfStreamException ? null : $"sent an invalid reply to {NameOf(request)} ({error.Message})");
            throw new WorkerEndedException();
        }
        finally
        {
            _monitor.EndCall();
        }

        throw new ListenException(PrintableText.From(failure.Failure), failure.Errno);
    }

    private T ExchangeOr<T>(T fallback, WorkerRequest request, Action<T>? check)
    {
        try
        {
            return Exchange(request, descriptors: default, check);
        }
        catch (ListenException error)
        {
            LogQueryFailed(_logger, Id, NameOf(request), error.Message);
            return fallback;
        }
        catch (WorkerEndedException)
        {
            return fallback;
        }
    }

    /// <summary>Sends settings that the worker may reject. Does nothing if it has ended.</summary>
    /// <exception cref="ListenException">The worker keeps its previous settings.</exception>
    public void Apply(WorkerRequest.Command command, ReadOnlySpan<int> descriptors = default)
    {
        try
        {
            Call(command, descriptors);
        }
        catch (WorkerEndedException)
        {
            // The next worker gets the settings.
        }
    }

    /// <summary>Sends a configuration. The worker's end is a rejection, because the configuration may have caused it.</summary>
    /// <exception cref="ListenException">The worker keeps its previous configuration, or has ended.</exception>
    public void Confirm(WorkerRequest.Apply configuration, ReadOnlySpan<int> descriptors)
    {
        try
        {
            Call(configuration, descriptors);
        }
        catch (WorkerEndedException)
        {
            throw new ListenException($"worker {Id} {Ended.Result} while it loaded the configuration; is memory short?", Errno.Invalid);
        }
    }

    /// <summary>Sends a command that cannot fail. A worker that rejects it is killed, because its state is then wrong.</summary>
    public void Send(WorkerRequest.Command command)
    {
        try
        {
            Apply(command);
        }
        catch (ListenException error)
        {
            _monitor.Kill($"rejected {command.GetType().Name} ({error.Message})");
        }
    }

    /// <summary>Updates <see cref="Counters"/>. Returns false if the worker has ended.</summary>
    public bool TryReadCounters() => CallOr(null!, new WorkerRequest.ReadCounters(IsFirst: !_hasReadCounters), check: reply =>
    {
        ReplyChecks.CheckCounters(reply);
        UpdateCounters(_changes.Restore(reply));
        _hasReadCounters = true;
    }) is not null;

    /// <summary>Ignores a report that a later reply has overtaken.</summary>
    public void UpdateCounters(DataPlaneCounters counters)
    {
        if (Counters is null || counters.Sequence >= Counters.Sequence)
            Counters = counters;
    }

    /// <summary>Any thread may call it.</summary>
    public void Kill(string cause)
    {
        lock (_callLock)
        {
            if (!_isDisposed)
                _monitor.Kill(cause);
        }
    }

    public void Retire()
    {
        Send(new WorkerRequest.Retire());
        // It is stopped once it has no sessions, so the count must include the last client that it accepted.
        TryReadCounters();
        IsRetired = true;
    }

    /// <summary>Stops the worker if it still runs. That resets its sessions.</summary>
    public void Dispose()
    {
        Send(new WorkerRequest.Stop());
        _monitor.Kill(null);
        Ended.Wait();
        lock (_callLock)
            _isDisposed = true;
        FileDescriptor.CloseAll([_control, _lifeline]);
        _child.Dispose();
    }

    [LoggerMessage(LogLevel.Error, "Worker {Id} could not answer {Request}: {Reason}")]
    private static partial void LogQueryFailed(ILogger logger, int id, string request, string reason);
}
