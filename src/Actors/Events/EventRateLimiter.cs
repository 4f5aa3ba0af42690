namespace HaActors.Actors.Events;

/// <summary>
/// Keeps repeated events from pushing other events out of the history. Each combination of kind and subject has a token bucket. Once the
/// bucket is empty, repeats are held back and summarized at doubling intervals, so the latest state always reaches the history. Pure; the
/// caller supplies a monotonic time.
/// </summary>
internal sealed class EventRateLimiter
{
    /// <summary>How many events of the same kind and subject are recorded immediately before rate limiting begins.</summary>
    public const int Burst = 30;

    /// <summary>Limit on the tracked subjects. Further subjects share one bucket per kind.</summary>
    public const int MaxSubjects = 10_000;

    // Up to this many different texts per subject bypass the rate limit, so that a flood of one message does not hide another.
    private const int MaxTexts = 8;

    private static readonly TimeSpan FirstDelay = TimeSpan.FromSeconds(5);

    // The time to refill one token, and the longest delay of a summary. An event that repeats forever thus takes 48 of the history's 2,000
    // entries a day.
    private static readonly TimeSpan RefillInterval = TimeSpan.FromMinutes(30);

    private readonly Dictionary<(string Kind, string Subject), Bucket> _buckets = [];
    private readonly HashSet<Bucket> _holding = [];
    private TimeSpan _nextCleanup;

    /// <summary>True while events are held back. The caller then calls <see cref="Filter"/> periodically.</summary>
    public bool IsHolding => _holding.Count > 0;

    /// <summary>Returns the events to record now: the summaries that are due, and the new events that are within their limits.</summary>
    public List<ChangeEvents.Change> Filter(IEnumerable<ChangeEvents.Change> changes, TimeSpan now)
    {
        List<ChangeEvents.Change> passed =
            [.. _holding.Where(bucket => bucket.Due <= now).ToArray().Select(bucket => ReleaseHeldEvent(bucket, now))];
        foreach (var change in changes)
            Add(change, BucketOf(change, now), now, passed);
        return passed;
    }

    private void Add(ChangeEvents.Change change, Bucket bucket, TimeSpan now, List<ChangeEvents.Change> passed)
    {
        var isNewText = bucket.Texts.Count < MaxTexts && bucket.Texts.Add(string.Concat(change.Text.Where(c => !char.IsAsciiDigit(c))));
        if (isNewText || (bucket.Held == 0 && bucket.FullAt - now <= (Burst - 1) * RefillInterval))
        {
            if (bucket.Held > 0)
                passed.Add(ReleaseHeldEvent(bucket, now));
            bucket.TakeToken(now);
            passed.Add(change);
            return;
        }

        if (_holding.Add(bucket))
            bucket.Due = now + bucket.Delay;
        bucket.Held++;
        bucket.Latest = change;
    }

    private ChangeEvents.Change ReleaseHeldEvent(Bucket bucket, TimeSpan now)
    {
        var count = bucket.Held == 1 ? "" : $"latest of {bucket.Held} repeats: ";
        _holding.Remove(bucket);
        bucket.Held = 0;
        bucket.Delay = bucket.Delay * 2 < RefillInterval ? bucket.Delay * 2 : RefillInterval;
        bucket.TakeToken(now);
        var latest = bucket.Latest;
        return latest with { Text = count + latest.Text, PublicText = latest.PublicText is null ? null : count + latest.PublicText };
    }

    private Bucket BucketOf(ChangeEvents.Change change, TimeSpan now)
    {
        if (now >= _nextCleanup)
        {
            _nextCleanup = now + RefillInterval;
            foreach (var (idle, _) in _buckets.Where(entry => entry.Value.Held == 0 && entry.Value.FullAt <= now))
                _buckets.Remove(idle);
        }

        // Events whose subject is a number (a plan epoch or a session ID) share one bucket per kind, because such a subject never recurs.
        var key = (change.Kind, Subject: HasNumberedSubject(change) ? "" : change.Subject);
        if (_buckets.Count >= MaxSubjects && !_buckets.ContainsKey(key))
            key.Subject = "";
        return _buckets.TryGetValue(key, out var bucket) ? bucket : _buckets[key] = new Bucket();
    }

    private static bool HasNumberedSubject(ChangeEvents.Change change) =>
        change.Kind == "plan" ? change.Subject.All(char.IsAsciiDigit) : change.Subject.StartsWith("session ", StringComparison.Ordinal);

    private sealed class Bucket
    {
        /// <summary>The time at which the bucket is full again.</summary>
        public TimeSpan FullAt { get; private set; }

        /// <summary>The texts seen so far, without their digits.</summary>
        public HashSet<string> Texts { get; } = [];

        public int Held { get; set; }

        public ChangeEvents.Change Latest { get; set; }

        public TimeSpan Due { get; set; }

        public TimeSpan Delay { get; set; } = FirstDelay;

        public void TakeToken(TimeSpan now) =>
            FullAt = now + TimeSpan.FromTicks(Math.Clamp((FullAt - now).Ticks, 0, (Burst - 1) * RefillInterval.Ticks)) + RefillInterval;
    }
}
