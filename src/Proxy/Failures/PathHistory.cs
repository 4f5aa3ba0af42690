namespace HaActors.Proxy.Failures;

/// <summary>Like <see cref="UrlHistory"/>, for URLs without their queries, which many APIs never repeat.</summary>
internal sealed class PathHistory
{
    private const int Worked = 1, Failing = 2, Prompt = 4;
    private const int Flags = Worked | Failing | Prompt;

    // A long poll returns at once whenever two events come close together, so a prompt success soon after a slow one says nothing.
    private const int SlowSeconds = 30;

    private readonly int[] _working = new int[1 << 15];
    private readonly int[] _slowUntil = new int[1 << 15];

    // Separate, so that a scanner displaces no path that has worked.
    private readonly int[] _neverWorking = new int[1 << 10];

    public bool HasWorked(int path) => (EntryOf(path) | Failing | Prompt) == (path | Flags);

    /// <summary>False if its last success, or one shortly before it, was slow, as a long poll or an export is.</summary>
    public bool HasWorkedPromptly(int path) => (EntryOf(path) | Failing) == (path | Flags);

    /// <param name="now">Seconds on a monotonic clock.</param>
    public void OnSuccess(int path, bool isPrompt, int now)
    {
        ref var slowUntil = ref _slowUntil[path & (_slowUntil.Length - 1)];
        if (!isPrompt)
            slowUntil = now + SlowSeconds;
        var entry = (path & ~Flags) | Worked | (now >= slowUntil ? Prompt : 0);
        if (EntryOf(path) != entry)
            EntryOf(path) = entry;
    }

    /// <summary>Returns false if the previous request for this path has failed too.</summary>
    public bool OnFailure(int path)
    {
        var hasWorked = HasWorked(path);
        ref var entry = ref hasWorked ? ref EntryOf(path) : ref _neverWorking[path & (_neverWorking.Length - 1)];
        var before = entry;
        entry = hasWorked ? before | Failing : path;
        return entry != before;
    }

    private ref int EntryOf(int path) => ref _working[path & (_working.Length - 1)];
}
