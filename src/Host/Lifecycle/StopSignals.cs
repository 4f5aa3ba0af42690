using System.Runtime.InteropServices;
using HaActors.Net.Native.Processes;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Lifecycle;

/// <summary>
/// Handles process signals. The first SIGTERM or SIGINT requests a graceful stop and the second forces it. SIGUSR1 reopens the log files.
/// SIGHUP reopens them and reloads.
/// </summary>
internal sealed partial class StopSignals : NodeRequests, IDisposable
{
    // From signal(7); the same on all architectures that .NET supports. The runtime has no name for it.
    private const PosixSignal UserSignal1 = (PosixSignal)10;

    private readonly ILogger _logger;
    private readonly PosixSignalRegistration[] _registrations;

    public StopSignals(ILogger logger)
    {
        _logger = logger;

        // Stop ignoring SIGHUP. nohup starts a program with SIGHUP ignored, and the runtime installs no handler for an ignored signal.
        SignalDisposition.StopIgnoring(SignalDisposition.Hangup);
        _registrations =
        [
            PosixSignalRegistration.Create(PosixSignal.SIGTERM, OnStopSignal),
            PosixSignalRegistration.Create(PosixSignal.SIGINT, OnStopSignal),
            PosixSignalRegistration.Create(PosixSignal.SIGHUP, OnReloadSignal),
            PosixSignalRegistration.Create(UserSignal1, OnReopenSignal),
        ];
    }

    /// <summary>Raised on a runtime thread for every SIGUSR1 and SIGHUP, even during startup.</summary>
    public event Action? ReopenRequested;

    public void Dispose()
    {
        foreach (var registration in _registrations)
            registration.Dispose();
    }

    private void OnStopSignal(PosixSignalContext context)
    {
        context.Cancel = true;
        RequestOrForceStop();
    }

    private void OnReopenSignal(PosixSignalContext context)
    {
        context.Cancel = true;
        ReopenRequested?.Invoke();
    }

    private void OnReloadSignal(PosixSignalContext context)
    {
        OnReopenSignal(context);
        if (!TryRequestReload())
            LogEarlyReload(_logger);
    }

    [LoggerMessage(LogLevel.Warning, "SIGHUP: the node is still starting; nothing was changed")]
    private static partial void LogEarlyReload(ILogger logger);
}
