using System.Collections.Immutable;
using HaActors.Net.Native;
using HaActors.Net.Native.Processes;
using HaActors.Proxy.Protocol;
using HaActors.Proxy.Sandbox;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Worker;

/// <summary>
/// Keeps a second <see cref="ResourceBroker"/> running in a process of its own, while the configuration has folders or Unix sockets. Both
/// brokers read the same queue, so either serves the workers while the other is paused, upgraded or gone. Thread-safe.
/// </summary>
/// <param name="command">The program and its arguments.</param>
/// <param name="sockets">See <see cref="ResourceBroker.ForStandby"/>.</param>
internal sealed partial class StandbyBroker(ImmutableArray<string> command, ImmutableArray<int> sockets, ILogger logger) : IDisposable
{
    // A start or a reload changes the grants once for each backend.
    private static readonly TimeSpan SettleTime = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan ExitTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan MaxRestartDelay = TimeSpan.FromMinutes(10);

    private readonly Lock _lock = new();
    private readonly AutoResetEvent _changed = new(false);
    private volatile BrokerGrants _grants = BrokerGrants.None;
    private TimeSpan _restartDelay = TimeSpan.FromSeconds(1);
    private Thread? _thread;
    private ChildProcess? _child;
    private int _control = -1;
    private bool _isHeld;
    private bool _isDisposed;

    /// <summary>Null while there is no process.</summary>
    public int? Id => _child?.Id;

    /// <summary>Ends the standby broker of the previous program.</summary>
    public static void Dismiss(HeldBroker held) => Dismiss(ChildProcess.Adopt(held.Id, held.Output));

    /// <summary>Does not wait. Until the process has the grants, it passes the new requests on to the node.</summary>
    public void Update(BrokerGrants grants)
    {
        lock (_lock)
        {
            _grants = grants;
            if (_thread is null && grants.Items.Any())
            {
                _thread = new Thread(Run) { Name = "ha-broker-standby", IsBackground = true };
                _thread.Start();
            }
        }

        _changed.Set();
    }

    /// <summary>Describes the process for the next program, and leaves it as it is until <see cref="Resume"/>.</summary>
    public HeldBroker? Hold()
    {
        lock (_lock)
        {
            _isHeld = true;
            return _child is null ? null : new HeldBroker(_child.Id, (int)_child.Output.Handle);
        }
    }

    public void Resume()
    {
        lock (_lock)
            _isHeld = false;
        _changed.Set();
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
            _child?.SignalGroup(ChildProcess.SigKill);
        }

        _changed.Set();
        _thread?.Join();
    }

    // The process first answers the requests that it has begun.
    private static void Dismiss(ChildProcess child)
    {
        child.Dispose();
        _ = Task.Delay(ExitTimeout).ContinueWith(_ => child.SignalGroup(ChildProcess.SigKill), TaskScheduler.Default);
    }

    private void Run()
    {
        var restartAt = 0L;
        while (!Volatile.Read(ref _isDisposed))
        {
            var delay = restartAt - Environment.TickCount64;
            if (delay > 0)
            {
                _changed.WaitOne((int)delay);
                continue;
            }

            Thread.Sleep(SettleTime);
            if (Synchronize() is not { } failure)
            {
                _changed.WaitOne();
                continue;
            }

            LogFailed(logger, failure, _restartDelay.TotalSeconds);
            restartAt = Environment.TickCount64 + (long)_restartDelay.TotalMilliseconds;
            _restartDelay = TimeSpan.FromTicks(Math.Min(2 * _restartDelay.Ticks, MaxRestartDelay.Ticks));
        }

        Stop();
    }

    /// <summary>Starts, updates or stops the process.</summary>
    /// <returns>How it has failed, or null.</returns>
    private string? Synchronize()
    {
        var grants = _grants;
        var isNew = _child is null;
        try
        {
            lock (_lock)
            {
                if (_isHeld || _isDisposed)
                    return null;
                var status = _child is { Completion.IsCompleted: true } ? _child.Completion.Result : (int?)null;
                if (status is not null || !grants.Items.Any())
                {
                    Stop();
                    return status is null ? null : $"has ended with status {status}";
                }

                if (isNew)
                    Start();
            }

            new ControlChannel(_control).Send(new StandbyUpdate(BrokerProgram.Build, grants).ToJson(), isNew ? sockets.AsSpan() : []);
            return null;
        }
        catch (LinuxException error)
        {
            return $"cannot start ({error.Message})";
        }
        catch (EndOfStreamException)
        {
            // The end of the process is reported next.
            return null;
        }
    }

    private void Start()
    {
        var (own, theirs) = UnixSockets.CreatePair(UnixSocketType.Stream);
        try
        {
            _child = WorkerLauncher.StartBroker(command, theirs);
            _control = own;
            _ = _child.Completion.ContinueWith(_ => _changed.Set(), TaskScheduler.Default);
        }
        finally
        {
            FileDescriptor.CloseAll(_child is null ? [own, theirs] : [theirs]);
        }
    }

    private void Stop()
    {
        if (_child is null)
            return;
        _ = FileDescriptor.Close(_control);
        Dismiss(_child);
        _child = null;
    }

    [LoggerMessage(
        LogLevel.Warning,
        "The standby broker {Failure}. Until it starts again in {Seconds} s, static files and Unix sockets wait whenever the node pauses")]
    private static partial void LogFailed(ILogger logger, string failure, double seconds);
}
