using HaActors.Actors.Events;

namespace HaActors.Actors.Tests.Events;

public sealed class EventRateLimiterTests
{
    private readonly EventRateLimiter _limiter = new();

    [Theory]
    [InlineData(0.5)]
    [InlineData(11)]
    [InlineData(300)]
    public void Event_that_repeats_for_a_day_produces_fewer_than_100_log_entries(double seconds)
    {
        var passed = Enumerable.Range(0, (int)(86_400 / seconds)).Sum(i => Filter(i * seconds, "eth0", $"changed {i} times").Count);

        Assert.InRange(passed, EventRateLimiter.Burst, 99);
    }

    [Fact]
    public void Latest_state_is_recorded_after_flapping_ends()
    {
        for (var i = 0; i < EventRateLimiter.Burst + 6; i++)
            Filter(0, "app/s1", i % 2 == 0 ? "down" : "up");

        Assert.Empty(_limiter.Filter([], TimeSpan.FromSeconds(4)));
        Assert.Equal("latest of 6 repeats: up", Assert.Single(_limiter.Filter([], TimeSpan.FromSeconds(5))).Text);
        Assert.False(_limiter.IsHolding);
    }

    [Fact]
    public void Flood_of_one_message_does_not_suppress_other_messages_or_the_same_message_for_another_vip()
    {
        for (var i = 0; i < EventRateLimiter.Burst + 2; i++)
            Filter(0, "web", "address conflict");

        Assert.Equal(["address conflict"], Filter(0, "mail", "address conflict"));
        Assert.Equal(["latest of 2 repeats: address conflict", "master to backup"], Filter(0, "web", "master to backup"));
    }

    [Fact]
    public void Events_with_unique_texts_are_also_rate_limited() =>
        Assert.Equal(EventRateLimiter.Burst, Enumerable.Range(1, 200).Sum(i => Filter(0, "web", new string('x', i)).Count));

    [Fact]
    public void Event_subjects_whose_names_differ_only_in_a_number_share_one_rate_limit() =>
        Assert.Equal(EventRateLimiter.Burst, Enumerable.Range(1, 200).Sum(i => Filter(0, $"session {i}", "killed").Count));

    [Fact]
    public void Event_subjects_beyond_the_max_tracked_count_share_one_rate_limit() => Assert.Equal(
        EventRateLimiter.MaxSubjects + EventRateLimiter.Burst,
        Enumerable.Range(0, EventRateLimiter.MaxSubjects + 200).Sum(i => Filter(0, $"app/s{i}", "down").Count));

    [Fact]
    public void Full_burst_allowance_is_restored_after_a_day_without_events()
    {
        for (var i = 0; i < EventRateLimiter.Burst; i++)
            Filter(0, "web", "moved");

        Assert.Equal(EventRateLimiter.Burst, Enumerable.Range(0, 100).Sum(_ => Filter(86_400, "web", "moved").Count));
    }

    private List<string> Filter(double seconds, string subject, string text) =>
    [
        .. _limiter.Filter([new ChangeEvents.Change("system", subject, text)], TimeSpan.FromSeconds(seconds)).Select(change => change.Text),
    ];
}
