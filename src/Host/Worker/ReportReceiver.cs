using System.Text.Json;
using HaActors.Host.Worker.Replies;
using HaActors.Net.Native;
using HaActors.Proxy.Protocol;

namespace HaActors.Host.Worker;

/// <summary>Receives the reports that a worker pushes, on its own thread.</summary>
/// <param name="accept">Gets each valid report. Returns false to end the reports.</param>
internal sealed class ReportReceiver(WorkerProcess worker, Func<WorkerReport, bool> accept)
{
    // Keeps a compromised worker from flooding the actors.
    private static readonly TimeSpan MinInterval = TimeSpan.FromMilliseconds(200);

    private readonly ReportChanges _changes = new();

    /// <exception cref="LinuxException">The node is out of descriptors.</exception>
    /// <exception cref="WorkerEndedException">The worker has not replied.</exception>
    public void Start()
    {
        var (socket, workerSocket) = UnixSockets.CreatePair(UnixSocketType.Stream);
        try
        {
            new Thread(() => Run(socket)) { Name = "ha-worker-reports", IsBackground = true }.Start();
            worker.Call(new WorkerRequest.PushReports(), [workerSocket]);
        }
        finally
        {
            _ = FileDescriptor.Close(workerSocket);
        }
    }

    private void Run(int socket)
    {
        var channel = new ControlChannel(socket);
        try
        {
            while (accept(Receive(channel)))
            {
                Thread.Sleep(MinInterval);
                channel.Send([]);
            }
        }
        catch (EndOfStreamException)
        {
            // The worker's monitor reports its end.
        }
        catch (Exception error)
        {
            worker.Kill($"sent an invalid report ({error.Message})");
        }
        finally
        {
            _ = FileDescriptor.Close(socket);
        }
    }

    private WorkerReport Receive(ControlChannel channel)
    {
        var report = JsonSerializer.Deserialize<WorkerReport>(channel.Receive(WorkerProcess.MaxReplyLength), WorkerJson.Untrusted)
            ?? throw new InvalidDataException("it is null");
        ReplyChecks.CheckCounters(report.Counters);
        return new WorkerReport(_changes.Restore(report), report.Faults) { Demands = report.Demands };
    }
}
