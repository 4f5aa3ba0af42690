using System.Globalization;

namespace HaActors.Lab.Network;

/// <summary>Finds the workers of a node, which are among its children.</summary>
public static class NodeProcesses
{
    /// <summary>Empty for a node that has ended, and for releases without a worker.</summary>
    public static List<int> FindWorkers(int node) =>
    [
        .. from thread in ListThreads(node)
           from child in Read($"{thread}/children").Split(' ', StringSplitOptions.RemoveEmptyEntries)
           where Read($"/proc/{child}/cmdline").Split('\0').Contains("worker")
           select int.Parse(child, CultureInfo.InvariantCulture),
    ];

    /// <summary>Signals a node and its workers, as if they were one process.</summary>
    public static void Signal(int node, int signal)
    {
        var workers = FindWorkers(node);
        LabNative.Signal(node, signal);
        foreach (var worker in workers)
            LabNative.Signal(worker, signal);
    }

    public static string[] ListThreads(int process)
    {
        try
        {
            return Directory.GetDirectories($"/proc/{process}/task");
        }
        catch (IOException)
        {
            return [];
        }
    }

    private static string Read(string file)
    {
        try
        {
            return File.ReadAllText(file);
        }
        catch (IOException)
        {
            return "";
        }
    }
}
