namespace HaActors.Proxy.Failures;

/// <summary>Like <see cref="UrlHistory"/>, for URLs without their queries, which many APIs never repeat.</summary>
internal sealed class PathHistory
{
    public const int MaxPromptMilliseconds = 5000;

    private const int Worked = 1, Failing = 2, Prompt = 4;
    private const int Flags = Worked | Failing | Prompt;

    // A long poll returns at once whenever two events come close together, so a prompt success soon after a slow one says nothing.
    // The path counts as slow for as long as that response took, plus this time: for 55 s after a poll of 25 s.
    private const int SlowSeconds = 30;

    private readonly int[] _working = new int[1 << 15];
    private readonly int[] _slowUntil = new int[1 << 15];

    // Separate, so that a scanner displaces no path that has worked.
    private readonly int[] _neverWorking = new int[1 << 10];

    public bool HasWorked(int path) => (EntryOf(path) | Failing | Prompt) == (path | Flags);

    /// <summary>False for a long poll or an export: the path has never been prompt, or its next slow response may still come.</summary>
    /// <param name="now">Milliseconds on a monotonic clock.</param>
    public bool ShouldBePrompt(int path, long now) => (EntryOf(path) | Failing) == (path | Flags) && now / 1000 >= SlowUntil(path);

    /// <param name="milliseconds">The time until the response began.</param>
    public void OnSuccess(int path, long milliseconds, long now)
    {
        if (milliseconds > MaxPromptMilliseconds)
            SlowUntil(path) = Math.Max(SlowUntil(path), (int)((now + milliseconds) / 1000) + SlowSeconds);
        var hasBeenPrompt = (EntryOf(path) | Failing) == (path | Flags) || now / 1000 >= SlowUntil(path);
        var entry = (path & ~Flags) | Worked | (hasBeenPrompt ? Prompt : 0);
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

    private ref int SlowUntil(int path) => ref _slowUntil[path & (_slowUntil.Length - 1)];
}
