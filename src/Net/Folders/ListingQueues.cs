namespace HaActors.Net.Folders;

/// <summary>
/// Runs the listings of different folders on different threads, and those of one folder in turn. A hung folder thus occupies one thread.
/// They do not use the root's <see cref="DiskQueue"/>, so a slow one delays no file. Thread-safe.
/// </summary>
/// <param name="maxBacklog">The listings that may wait for each root.</param>
internal sealed class ListingQueues(int maxBacklog, TimeProvider time)
{
    /// <summary>While this many listings run, only a root without one starts another. <see cref="DeviceTurns"/> leaves most free.</summary>
    public const int MaxRunning = 64;

    private readonly Lock _lock = new();
    private readonly Dictionary<string, RootQueue> _roots = [];     // those with a running listing
    private int _running;

    /// <summary>Returns false if the listing would have to wait, and the root's backlog is full.</summary>
    /// <param name="folder">Its path below the root.</param>
    /// <param name="listing">Must not throw.</param>
    public bool TryRun(string root, string folder, Action listing)
    {
        lock (_lock)
        {
            if (!_roots.TryGetValue(root, out var queue))
                _roots[root] = queue = new RootQueue(root);
            if (CanStart(queue, folder))
                Start(queue, folder, listing);
            else if (queue.Waiting.Count < maxBacklog)
                queue.Waiting.Add((folder, listing));
            else
                return false;
            return true;
        }
    }

    /// <summary>Returns the paths of the folders whose listing has been running for that long, the oldest first.</summary>
    public List<string> FindOverdue(TimeSpan limit)
    {
        lock (_lock)
        {
            return
            [
                .. from queue in _roots.Values
                   from running in queue.Running
                   where time.GetElapsedTime(running.Value) >= limit
                   orderby running.Value
                   select Path.Join(queue.Root, running.Key),
            ];
        }
    }

    private bool CanStart(RootQueue queue, string folder) =>
        queue.Running.Count == 0 || (_running < MaxRunning && !queue.Running.ContainsKey(folder));

    private void Start(RootQueue queue, string folder, Action listing)
    {
        queue.Running[folder] = time.GetTimestamp();
        _running++;
        DiskThreads.Run(() =>
        {
            listing();
            End(queue, folder);
        });
    }

    private void End(RootQueue ended, string folder)
    {
        lock (_lock)
        {
            ended.Running.Remove(folder);
            _running--;
            foreach (var queue in _roots.Values.Where(each => each.Waiting.Count > 0).OrderBy(each => each.Running.Count))
                StartWaiting(queue);
            if (ended.Running.Count == 0)
                _roots.Remove(ended.Root);
        }
    }

    private void StartWaiting(RootQueue queue)
    {
        for (var i = 0; i < queue.Waiting.Count; i++)
        {
            var (folder, listing) = queue.Waiting[i];
            if (!CanStart(queue, folder))
                continue;
            queue.Waiting.RemoveAt(i--);
            Start(queue, folder, listing);
        }
    }

    private sealed class RootQueue(string root)
    {
        public string Root => root;

        /// <summary>The timestamp of the start, by folder.</summary>
        public Dictionary<string, long> Running { get; } = [];

        public List<(string Folder, Action Listing)> Waiting { get; } = [];
    }
}
