using System.Runtime.InteropServices;

namespace HaActors.Lab.Network;

/// <summary>
/// Removes the lab when a signal ends this process. The nodes run in their own process sessions (setsid), so they do not get the signal and
/// would keep running.
/// </summary>
internal sealed class InterruptCleanup : IDisposable
{
    private readonly List<PosixSignalRegistration> _registrations =
    [
        .. new[] { PosixSignal.SIGINT, PosixSignal.SIGTERM, PosixSignal.SIGHUP }
            .Select(signal => PosixSignalRegistration.Create(signal, _ => LabNetwork.Remove())),
    ];

    public void Dispose() => _registrations.ForEach(registration => registration.Dispose());
}
