namespace HaActors.Host.History;

/// <summary>A stretch of time, in Unix milliseconds.</summary>
internal sealed record Period(long Start, long End)
{
    public long Length => End - Start;

    /// <summary>Sorts the periods, and joins those that touch.</summary>
    public static List<Period> Merge(IEnumerable<Period> periods)
    {
        List<Period> merged = [];
        foreach (var next in periods.OrderBy(period => period.Start))
        {
            if (merged is [.., var last] && next.Start <= last.End)
                merged[^1] = last with { End = Math.Max(last.End, next.End) };
            else
                merged.Add(next);
        }

        return merged;
    }

    /// <summary>The time that at least one of the periods covers.</summary>
    public static long Sum(IEnumerable<Period> periods) => Merge(periods).Sum(period => period.Length);

    /// <summary>Returns the parts of the periods that lie within this one.</summary>
    public IEnumerable<Period> Clip(IEnumerable<Period> periods) => periods.Where(period => period.End > Start && period.Start < End)
        .Select(period => new Period(Math.Max(period.Start, Start), Math.Min(period.End, End)));

    /// <summary>Returns the parts of this period that none of the others covers.</summary>
    public IEnumerable<Period> Except(IEnumerable<Period> others)
    {
        var start = Start;
        foreach (var other in Merge(Clip(others)).Append(new Period(End, End)))
        {
            if (other.Start > start)
                yield return new Period(start, other.Start);
            start = other.End;
        }
    }
}
