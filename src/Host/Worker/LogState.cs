using HaActors.Net.Model;
using HaActors.Net.Native;
using HaActors.Proxy.Log;
using HaActors.Proxy.Protocol;
using Microsoft.Win32.SafeHandles;

namespace HaActors.Host.Worker;

/// <summary>The destination of the access log.</summary>
/// <param name="File">The path; empty for standard output. Not used with <paramref name="Syslog"/>.</param>
/// <param name="Sample">See <see cref="SessionLog.Configure"/>.</param>
public sealed record AccessLog(string File, SyslogTarget? Syslog, int Sample);

/// <summary>Opens the access log for the workers, and keeps it open for the next one. Used by the control thread.</summary>
internal sealed class LogState(ResourceBroker broker) : IDisposable
{
    private const int StandardOutput = 1;

    private SafeFileHandle? _file;

    /// <summary>Null if the log is off.</summary>
    public AccessLog? Target { get; private set; }

    /// <exception cref="IOException">The file cannot be opened. The previous destination stays in use.</exception>
    public void Open(AccessLog? target, IEnumerable<WorkerProcess> workers)
    {
        var file = target switch
        {
            null or { Syslog: not null } => null,
            { File: "" } => new SafeFileHandle(StandardOutput, ownsHandle: false),
            _ => FileDescriptor.OpenToAppend(target.File),
        };
        _file?.Dispose();
        _file = file;
        Target = target;
        broker.Syslog = target?.Syslog;
        try
        {
            foreach (var worker in workers)
                Replay(worker);
        }
        catch (ListenException error)
        {
            throw new IOException(error.Message, error);
        }
    }

    public void Replay(WorkerProcess worker)
    {
        var syslog = Target?.Syslog is { } daemon ? new SyslogHeader(daemon.Facility, daemon.Tag) : null;
        worker.Apply(new WorkerRequest.ConfigureLog(Target?.Sample ?? 1, syslog), _file is null ? [] : [(int)_file.DangerousGetHandle()]);
    }

    public void Dispose() => _file?.Dispose();
}
