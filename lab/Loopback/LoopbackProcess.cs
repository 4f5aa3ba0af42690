using System.Diagnostics;
using HaActors.Lab.Network;

namespace HaActors.Lab.Loopback;

/// <summary>A program that runs on this machine's own network. Disposing it leaves the process running.</summary>
internal sealed class LoopbackProcess(string folder, string name, params string[] command) : IDisposable
{
    private Process? _process;

    public string Log => Path.Combine(folder, $"{name}.log");

    /// <summary>Null unless the process is running.</summary>
    public int? Id => _process is { HasExited: false } ? _process.Id : null;

    /// <summary>Starts the program, and records it in NAME.stat for <c>./ha lab down</c>.</summary>
    public void Start()
    {
        _process?.Dispose();
        _process = Shell.Start(
            Log, "sh", ["-c", "cat /proc/$$/stat >\"$0\"; exec \"$@\"", Path.Combine(folder, $"{name}.stat"), .. command]);
    }

    /// <summary>Sends SIGKILL to the process and its children.</summary>
    public void Kill()
    {
        _process?.Kill(entireProcessTree: true);
        _process?.WaitForExit();
    }

    public void Dispose() => _process?.Dispose();
}
