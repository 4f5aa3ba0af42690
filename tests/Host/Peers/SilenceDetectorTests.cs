using HaActors.Host.Peers;
using HaActors.Tests.Fakes;

namespace HaActors.Host.Tests.Peers;

public sealed class SilenceDetectorTests
{
    private static readonly TimeSpan Deadline = 5 * SilenceDetector.PollInterval;

    private readonly ManualClock _clock = new();
    private readonly SilenceDetector _detector;
    private Task _threadPool = Task.CompletedTask;

    public SilenceDetectorTests()
    {
        _detector = new SilenceDetector(Deadline, _clock, () => _threadPool);
        _detector.HeartBeat();
    }

    [Fact]
    public void Silent_member_is_suspected_from_the_deadline_until_its_next_heartbeat()
    {
        Assert.Equal(Deadline, TimeUntilSuspected(SilenceDetector.PollInterval));
        _clock.Advance(Deadline);
        Assert.False(_detector.IsAvailable);

        _detector.HeartBeat();

        Assert.True(_detector.IsAvailable);
    }

    [Fact]
    public void Own_pause_does_not_count_as_silence()
    {
        _clock.Advance(4 * Deadline);

        Assert.Equal(Deadline, TimeUntilSuspected(SilenceDetector.PollInterval));
    }

    [Fact]
    public void Node_that_keeps_stalling_suspects_a_member_only_after_the_extension() =>
        Assert.Equal(Deadline + SilenceDetector.MaxExtension, TimeUntilSuspected(pollInterval: Deadline));

    [Fact]
    public void Node_with_a_blocked_thread_pool_suspects_a_member_only_after_the_extension()
    {
        _threadPool = new TaskCompletionSource().Task;

        Assert.Equal(Deadline + SilenceDetector.MaxExtension, TimeUntilSuspected(SilenceDetector.PollInterval));
    }

    private TimeSpan TimeUntilSuspected(TimeSpan pollInterval)
    {
        var start = _clock.GetTimestamp();
        for (var polls = 0; polls < 1000 && _detector.IsAvailable; polls++)
            _clock.Advance(pollInterval);
        return _clock.GetElapsedTime(start);
    }
}
