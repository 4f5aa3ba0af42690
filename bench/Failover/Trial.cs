using System.Diagnostics;
using HaActors.Lab.Measure;

namespace HaActors.Bench.Failover;

/// <summary>The outage that three clients observed during one injected failure of one contender (a program under test).</summary>
/// <param name="Loss">The failure applied to the owner.</param>
/// <param name="Number">The 1-based trial number.</param>
/// <param name="Length">The time from the failure to the end of the measurement.</param>
/// <param name="Connect">The results of requests, each on its own connection.</param>
/// <param name="Accept">The connect results of those connections.</param>
/// <param name="RemovedAfter">The time until the previous owner's interface lost the address; null if it still had it at the end.</param>
internal sealed record Trial(
    string Loss, string Contender, int Number, TimeSpan Length, Gap Ping, Gap Connect, Gap Accept, Gap Stream, TimeSpan? RemovedAfter)
{
    private static readonly TimeSpan LeadTime = TimeSpan.FromMilliseconds(200);
    // How long measuring continues after the move. A TCP stream retransmits a lost segment only after 200 ms or more.
    private static readonly TimeSpan TrailTime = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan TrialTimeout = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromMilliseconds(100);

    /// <summary>The time until another host got the address; null if no other host was the sole owner at the end.</summary>
    public TimeSpan? TakenOverAfter { get; private init; }

    /// <summary>Every ping of the trial.</summary>
    public IReadOnlyList<(TimeSpan SentAt, bool IsAnswered)> Echoes { get; private init; } = [];

    /// <summary>Returns a client's outage in ms. An outage that has not ended counts as the whole trial.</summary>
    public double OutageMilliseconds(Gap gap) => (gap.IsOngoing ? Length : gap.Longest).TotalMilliseconds;

    /// <summary>Runs an action on the owner and measures its effect.</summary>
    /// <param name="owner">The host that has the address beforehand.</param>
    /// <param name="action">The action, which returns when it is complete.</param>
    /// <param name="lifetime">The lifetime of the stream's connections; null for unlimited.</param>
    /// <param name="isDone">
    /// Returns true once the address is on the expected host. The trial ends shortly afterwards, or after 20 s.
    /// </param>
    public static Trial Run(
        string loss,
        Router router,
        int number,
        AddressOwnerMonitor monitor,
        string owner,
        TimeSpan? lifetime,
        Action action,
        Func<bool> isDone)
    {
        var ping = PingProbe.Start(Segment.Client, [Segment.Address], realTime: true);
        var connect = ConnectProbe.Start(Segment.Client, Segment.Address, Segment.Port, ConnectTimeout);
        var stream = StreamProbe.Start(Segment.Client, Segment.Address, Segment.Port, lifetime);
        Thread.Sleep(LeadTime);
        var start = Stopwatch.GetTimestamp();
        action();
        while (!isDone() && Stopwatch.GetElapsedTime(start) < TrialTimeout)
            Thread.Sleep(PollInterval);

        Thread.Sleep(TrailTime);
        TimeSpan? gone = monitor.HasAddress(owner) ? null : Stopwatch.GetElapsedTime(start, monitor.ChangedAt(owner));
        TimeSpan? taken = monitor.FindOwner() is { } next && next != owner
            ? Stopwatch.GetElapsedTime(start, monitor.ChangedAt(next))
            : null;
        connect.RequestStop();
        stream.RequestStop();
        var length = Stopwatch.GetElapsedTime(start);
        (var accepts, var requests) = connect.Stop();
        return new Trial(loss, router.Name, number, length, ping.Stop().Single(), requests, accepts, stream.Stop(), gone)
        {
            TakenOverAfter = taken,
            Echoes = ping.ListEchoes(),
        };
    }
}
