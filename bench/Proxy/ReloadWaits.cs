namespace HaActors.Bench.Proxy;

/// <summary>The results of <see cref="LongestWait"/> for one proxy.</summary>
/// <param name="MedianMilliseconds">The median of each second's longest wait.</param>
/// <param name="During">One entry for the first seconds of each reload.</param>
/// <param name="After">One entry for the rest of the time until the next reload.</param>
internal sealed record ReloadWaits(string Proxy, double MedianMilliseconds, PeakWait Steady, PeakWait[] During, PeakWait[] After)
{
    public string Describe()
    {
        var reloads = string.Join(", ", During.Zip(After, (during, after) => $"reload {during}, after it {after}"));
        return $"{LongestWait.Name}, {Proxy}: steady {Steady}, {reloads}; in the median second {MedianMilliseconds:0.0} ms";
    }
}

/// <summary>The longest wait of a period.</summary>
/// <param name="Second">Counted from the latest reload, or from the start.</param>
internal sealed record PeakWait(double Milliseconds, int Second)
{
    public override string ToString() => $"{Milliseconds:0.0} ms at +{Second} s";
}
