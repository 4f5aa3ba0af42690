using HaActors.Net.Files;
using HaActors.Net.Folders;
using HaActors.Net.Model;
using HaActors.Net.Native;
using HaActors.Proxy.Log;
using HaActors.Proxy.Matching;
using HaActors.Proxy.Protocol;
using Microsoft.Win32.SafeHandles;

namespace HaActors.Host.Worker;

/// <summary>The destination of the access log.</summary>
/// <param name="File">The path; empty for standard output. Not used with <paramref name="Syslog"/>.</param>
/// <param name="Sample">See <see cref="SessionLog.Configure"/>.</param>
public sealed record AccessLog(string File, SyslogTarget? Syslog, int Sample, AddressMask? Mask = null);

/// <summary>Opens the access log for the workers, and keeps it open for the next one. Used by the control thread.</summary>
internal sealed class LogState(ResourceBroker broker) : IDisposable
{
    private const int StandardOutput = 1;

    private static readonly TimeSpan OpenTimeout = TimeSpan.FromSeconds(5);

    private SafeFileHandle? _file;

    /// <summary>Null if the log is off.</summary>
    public AccessLog? Target { get; private set; }

    /// <summary>Opens the file of a destination, if it has one. Not for the control thread, because the disk may hang.</summary>
    /// <exception cref="IOException">The file cannot be opened, or not in time.</exception>
    public static SafeFileHandle? OpenFile(AccessLog? target)
    {
        if (target is not { Syslog: null })
            return null;
        if (target.File.Length == 0)
            return new SafeFileHandle(StandardOutput, ownsHandle: false);
        var opening = DiskThreads.RunAsync(() =>
        {
            var file = FileDescriptor.OpenToAppend(target.File);
            LineOutput.EndLastLine(target.File, file);
            return file;
        });
        if (Task.WaitAny([opening], OpenTimeout) == 0)
            return opening.GetAwaiter().GetResult();
        _ = opening.ContinueWith(late => Close(late.Exception is null ? late.Result : null), TaskScheduler.Default);
        throw new IOException($"{target.File}: the disk does not respond");
    }

    /// <summary>Closes a file in the background, because a network file system then writes its data.</summary>
    public static void Close(SafeFileHandle? file)
    {
        if (file is not null)
            DiskThreads.Run(file.Dispose);
    }

    /// <param name="file">The result of <see cref="OpenFile"/>.</param>
    /// <exception cref="IOException">A worker has rejected the file.</exception>
    public Task UseAsync(AccessLog? target, SafeFileHandle? file, IEnumerable<WorkerProcess> workers)
    {
        Close(_file);
        _file = file;
        Target = target;
        broker.Syslog = target?.Syslog;
        return Task.WhenAll(workers.Select(SendAsync));
    }

    public void Replay(WorkerProcess worker) => Send(worker, Target, _file);

    public void Dispose() => Close(_file);

    private static void Send(WorkerProcess worker, AccessLog? target, SafeFileHandle? file)
    {
        var syslog = target?.Syslog is { } daemon ? new SyslogHeader(daemon.Facility, daemon.Tag) : null;
        var request = new WorkerRequest.ConfigureLog(target?.Sample ?? 1, syslog, target?.Mask);
        worker.Apply(request, file is null ? [] : [(int)file.DangerousGetHandle()]);
    }

    private async Task SendAsync(WorkerProcess receiver)
    {
        var target = Target;
        var file = _file;
        // The next file may replace this one before an old worker has it.
        var isHeld = false;
        file?.DangerousAddRef(ref isHeld);
        try
        {
            await receiver.PostAsync(worker => Send(worker, target, file));
        }
        catch (ListenException error)
        {
            throw new IOException(error.Message, error);
        }
        finally
        {
            if (isHeld)
                DiskThreads.Run(file!.DangerousRelease);
        }
    }
}
