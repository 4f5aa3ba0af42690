namespace HaActors.Actors.Serving;

/// <summary>Counts events until it is reset to the default. Times are in seconds.</summary>
internal struct Streak
{
    public long Count { get; private set; }

    public long FirstAt { get; private set; }

    public long LastAt { get; private set; }

    public readonly long Seconds => LastAt - FirstAt;

    public void Add(long count, long now)
    {
        if (count <= 0)
            return;
        FirstAt = Count == 0 ? now : FirstAt;
        LastAt = now;
        Count += count;
    }
}
