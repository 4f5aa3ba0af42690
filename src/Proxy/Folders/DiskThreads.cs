using System.Collections.Concurrent;
using HaActors.Net.Native.Processes;

namespace HaActors.Proxy.Folders;

/// <summary>Runs file operations, so that a slow disk blocks neither the event loops nor the thread pool. Starts at first use.</summary>
internal static class DiskThreads
{
    private const int Count = 8;
    private const int MaxBacklog = 4096;

    private static readonly Lazy<BlockingCollection<Action>> Queue = new(Start);

    /// <summary>True if no more transfers may start. Each running transfer queues at most one operation.</summary>
    public static bool IsOverloaded => Queue.Value.Count >= MaxBacklog;

    public static void Run(Action operation) => Queue.Value.Add(operation);

    private static BlockingCollection<Action> Start()
    {
        var queue = new BlockingCollection<Action>();
        for (var i = 0; i < Count; i++)
            NamedThread.Create("disk", Work).Start();
        return queue;

        void Work()
        {
            foreach (var operation in queue.GetConsumingEnumerable())
                operation();
        }
    }
}
