using System.Globalization;

namespace HaActors.Host.Admin.Management;

/// <summary>
/// Recognizes the connections of the node's workers, which may share its account. A worker parses untrusted traffic, and may be proxying
/// a client to this node's own port or socket. Thread-safe.
/// </summary>
/// <param name="listWorkers">Returns the process IDs, which may include those of workers that have ended.</param>
internal sealed class WorkerDetector(Func<IEnumerable<int>> listWorkers)
{
    public bool MayBeWorker(Caller caller)
    {
        if (!caller.IsLocal)
            return false;
        var workers = listWorkers().Where(id => ReadStatus(id, "PPid:") == $"{Environment.ProcessId}").ToList();
        // The node and its broker connect to Unix sockets on behalf of a worker.
        if (caller.Process is { } peer)
            return peer == Environment.ProcessId || workers.Contains(peer) || ReadStatus(peer, "Name:") == "haactors-broker";
        return caller.User is not { } user
            || (workers.Exists(id => ReadStatus(id, "Uid:") == $"{user}") && !IsHeldByAnother(caller.Inode, workers));
    }

    /// <summary>A worker can hide its own descriptors, so only a socket that is found in another process is not a worker's.</summary>
    private static bool IsHeldByAnother(string inode, List<int> workers)
    {
        var others = Directory.EnumerateDirectories("/proc")
            .Select(folder => int.TryParse(Path.GetFileName(folder), CultureInfo.InvariantCulture, out var id) ? id : 0)
            .Except([0, Environment.ProcessId, .. workers]);
        // The client is usually the newest process.
        return others.OrderDescending().Any(id => HasDescriptor(id, $"socket:[{inode}]"));
    }

    private static bool HasDescriptor(int process, string target)
    {
        try
        {
            return Directory.EnumerateFileSystemEntries($"/proc/{process}/fd").Any(link => new FileInfo(link).LinkTarget == target);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    /// <summary>Returns the first value of a line of proc_pid_status(5), or null if the process has ended or is hidden.</summary>
    private static string? ReadStatus(int process, string field)
    {
        try
        {
            return File.ReadLines($"/proc/{process}/status").First(line => line.StartsWith(field, StringComparison.Ordinal)).Split('\t')[1];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
