using System.Diagnostics;

namespace HaActors.Lab.Network;

/// <summary>A third-party program that manages a virtual address on a lab host.</summary>
public sealed class LabRouter : IDisposable
{
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(15);

    private readonly Process _process;
    private readonly string _log;
    private bool _isDisposed;

    private LabRouter(Process process, string log) => (_process, _log) = (process, log);

    /// <summary>The program's output so far.</summary>
    public string Log => File.Exists(_log) ? File.ReadAllText(_log) : "";

    /// <param name="command">The program and its arguments.</param>
    internal static LabRouter Start(string host, params string[] command)
    {
        var log = Path.Combine(LabNetwork.StateFolder, $"{host}-{command[0]}.log");
        return new LabRouter(Shell.Start(log, "ip", ["netns", "exec", LabNetwork.NamespaceOf(host), .. command]), log);
    }

    /// <summary>Sends SIGTERM, so that the program releases its address normally.</summary>
    public void Stop()
    {
        LabNative.Signal(_process.Id, LabNative.SigTerm);
        if (!_process.WaitForExit(StopTimeout))
            throw new LabException($"the router process did not exit within {StopTimeout.TotalSeconds:0} s of SIGTERM; its log: {_log}");
    }

    /// <summary>Sends SIGKILL to the program and its children. No peer is notified, and the address stays configured.</summary>
    public void Kill()
    {
        // Suspend the parent before killing anything. A running parent would restart a killed child, and if the parent were killed first,
        // its child would notify the peers while shutting down.
        LabNative.Signal(_process.Id, LabNative.SigStop);
        foreach (var child in File.ReadAllText($"/proc/{_process.Id}/task/{_process.Id}/children")
            .Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            LabNative.Signal(int.Parse(child), LabNative.SigKill);
        }

        LabNative.Signal(_process.Id, LabNative.SigKill);
        _process.WaitForExit();
    }

    public void Dispose()
    {
        if (_isDisposed)
            return;
        _isDisposed = true;
        if (!_process.HasExited)
            Stop();
        _process.Dispose();
    }
}
