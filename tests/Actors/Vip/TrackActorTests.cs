using HaActors.Actors.Events;
using HaActors.Actors.Messages;
using HaActors.Actors.Vip;
using HaActors.Net.Model.Vips;
using HaActors.Net.Tracking;

namespace HaActors.Actors.Tests.Vip;

public sealed class TrackActorTests : ActorTest
{
    private static readonly TrackSettings Track =
        new("t", new FileTarget("/none/of/this"), TimeSpan.FromMilliseconds(20), 1, 1, 0, false, false);

    private static readonly TrackState Pending = new(Track, true, new TrackEffect(true, 0), "not checked yet", 0);
    private static readonly TrackState Good = new(Track, false, default, "no such file", 1);
    private static readonly TrackState Failed = new(Track, false, new TrackEffect(true, 0), "1", 2);

    [Fact]
    public void Track_check_state_is_reported_to_the_parent_actor()
    {
        using var board = TrackMonitor.Start([Track], TimeProvider.System, _ => { });
        Start(TrackActor.Props(board));
        Assert.Equal("no such file", Expect<TrackMessages.TrackChanged>(changed => changed.State.IsGood).State.Detail);
    }

    [Fact]
    public void Event_is_logged_only_when_a_track_check_fails_or_recovers()
    {
        Assert.Null(ChangeEvents.Detect(null, Pending));
        Assert.Null(ChangeEvents.Detect(Pending, Good));
        Assert.Equal("track t fault: 1", Text(ChangeEvents.Detect(Good, Failed)));
        Assert.Equal("track t fault: 1", Text(ChangeEvents.Detect(Pending, Failed)));
        Assert.Null(ChangeEvents.Detect(Failed, Failed with { Detail = "2" }));
        Assert.Equal("track t passed: no such file", Text(ChangeEvents.Detect(Failed, Good)));
    }

    private static string? Text(ChangeEvents.Change? change) =>
        change is { } logged ? $"{logged.Kind} {logged.Subject} {logged.Text}" : null;
}
