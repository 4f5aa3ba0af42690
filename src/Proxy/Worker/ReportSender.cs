using System.Text.Json;
using HaActors.Net.Native;
using HaActors.Net.Native.Processes;
using HaActors.Proxy.Protocol;

namespace HaActors.Proxy.Worker;

/// <summary>Pushes the worker's counters and internal errors to the node, on its own thread.</summary>
internal static class ReportSender
{
    private const int StackSize = 1024 * 1024;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <param name="socket">Is closed when the node has closed its end.</param>
    public static void Start(DataPlane plane, int socket) => NamedThread.Create("ha-reports", () => Run(plane, socket), StackSize).Start();

    private static void Run(DataPlane plane, int socket)
    {
        var channel = new ControlChannel(socket);
        var changes = new ReportChanges();
        try
        {
            while (true)
            {
                var report = changes.Omit(new WorkerReport(plane.ReadCounters(), [.. plane.Faults.Take().Select(ProxyFault.From)]));
                report.Demands = plane.KeySets.ListDemands();
                channel.Send(JsonSerializer.SerializeToUtf8Bytes(report, WorkerJson.Trusted));
                Thread.Sleep(Interval);
                // Awaits the acknowledgement, so that old reports do not pile up while the node is paused.
                channel.Receive(maxLength: 0);
            }
        }
        catch (IOException)
        {
            _ = FileDescriptor.Close(socket);
        }
    }
}
