using HaActors.Proxy.Core;
using HaActors.Proxy.Scheduling;

namespace HaActors.Proxy.Tests.Scheduling;

/// <summary>Generates the requests of one client, with the priorities of Chromium or Firefox.</summary>
internal sealed class RequestMix(int seed)
{
    private readonly Random _random = new(seed);

    /// <summary>Returns bytes per second.</summary>
    public int Speed(double minMegabits, double maxMegabits) => Kilobytes(minMegabits * 125, maxMegabits * 125);

    public List<ModelRequest> Photos()
    {
        var (isFirefox, maxSize, hasLength) = (_random.Next(3) == 0, Kilobytes(60, 3000) / 1000, _random.Next(5) > 0);
        return Repeat(1, 40, i => new("photo", Kilobytes(i == 0 ? 50 : 5, maxSize), new(UrgencyOf(i), true), ResponseUse.Image)
        {
            HasLength = hasLength,
        });

        byte UrgencyOf(int index) => index switch
        {
            _ when isFirefox => 5,
            < 5 => 2,
            _ => 3,
        };
    }

    public List<ModelRequest> BlockingScripts(double start) => Repeat(1, 5, _ =>
        new("blocking", Kilobytes(20, 900), new((byte)_random.Next(2), false), ResponseUse.Script, start) { HasLength = Toss() });

    public List<ModelRequest> DeferredScripts() => Repeat(1, 3, _ => new("deferred", Kilobytes(10, 300), null, ResponseUse.Script));

    /// <summary>The parts of a video or an export, one after another for five minutes.</summary>
    public List<ModelRequest> Parts()
    {
        var priority = Toss() ? new Priority(1, true) : new Priority(4, false);
        return Repeat(0, 4, _ => new("part", Kilobytes(50, 2000), priority, ResponseUse.Other, RepeatsUntil: 300));
    }

    public List<ModelRequest> Others() =>
    [
        .. Repeat(0, 6, _ => new("call", Kilobytes(2, 300), Toss() ? null : new(1, true), ResponseUse.Other, _random.Next(30))
        {
            HasLength = Toss(),
        }),
        .. Repeat(0, 1, _ => new("download", Kilobytes(2000, 10_000), new((byte)_random.Next(8), true), ResponseUse.Other)),
        .. Repeat(0, 1, _ => new("events", Kilobytes(20, 500), null, ResponseUse.Other) { HasLength = false }),
    ];

    private bool Toss() => _random.Next(2) == 0;

    private int Kilobytes(double min, double max) => (int)(1000 * min * Math.Pow(max / min, _random.NextDouble()));

    private List<ModelRequest> Repeat(int min, int max, Func<int, ModelRequest> create) =>
        [.. Enumerable.Range(0, _random.Next(min, max + 1)).Select(create)];
}
