using HaActors.Net.Native;

namespace HaActors.Net.Folders;

/// <summary>
/// Limits the folders of one file system that are read at a time. A hung mount thus occupies only a few threads of
/// <see cref="ListingQueues"/>, however many of its folders a crawler requests. Thread-safe.
/// </summary>
internal sealed class DeviceTurns(TimeProvider time)
{
    public const int MaxTurns = 8;

    /// <summary>If all turns are this old, the file system counts as hung. In a row, they would take most of a request's minute.</summary>
    public static readonly TimeSpan HungAfter = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    private readonly List<Turn> _turns = [];        // the oldest first

    /// <summary>Waits until the folder may be read. Returns null if its file system hangs.</summary>
    public IDisposable? Take(in FileStatus folder)
    {
        var device = folder.Device;
        lock (_turns)
        {
            while (_turns.FindAll(each => each.Folder.Device == device) is { Count: >= MaxTurns } taken)
            {
                if (time.GetElapsedTime(taken[^1].TakenAt) >= HungAfter)
                    return null;
                Monitor.Wait(_turns, PollInterval);
            }

            var turn = new Turn(this, folder, time.GetTimestamp());
            _turns.Add(turn);
            // Links can give a large folder many paths, and each read would hold its entries in memory.
            while (_turns.Find(each => each.Folder.IsSameFile(turn.Folder)) != turn)
                Monitor.Wait(_turns);
            return turn;
        }
    }

    private void Return(Turn turn)
    {
        lock (_turns)
        {
            _turns.Remove(turn);
            Monitor.PulseAll(_turns);
        }
    }

    private sealed class Turn(DeviceTurns owner, FileStatus folder, long takenAt) : IDisposable
    {
        public FileStatus Folder => folder;

        public long TakenAt => takenAt;

        public void Dispose() => owner.Return(this);
    }
}
