using System.Text;
using HaActors.Proxy.Scheduling;

namespace HaActors.Proxy.Tests.Scheduling;

/// <summary>The streams are named a, b, c and so on, and always have more data.</summary>
public sealed class SendQueueTests
{
    private readonly SendQueue _queue = new();

    [Fact]
    public void Download_and_event_stream_keep_their_shares_while_the_most_urgent_response_gets_the_rest()
    {
        Add("u=0").Sent = SendTicket.MaxRankedBytes;
        Add("u=7").IsInteractive = true;
        Add("u=1");
        Add("u=3");
        Add("u=3");

        var turns = TakeTurns(40, now: 0);

        Assert.All("ab", stream => Assert.InRange(turns.Count(each => each == stream), 8, 10));
        Assert.Equal("abc", string.Concat(turns.Distinct()));
    }

    [Fact]
    public void Silent_streams_share_every_eighth_turn()
    {
        Add("u=0");
        Add("u=3");
        Add("u=7");

        Assert.Equal(new string('a', 16), TakeTurns(16, SendQueue.LongSilenceMilliseconds - 1));
        Assert.Matches("^a{7}(ba{7}c|ca{7}b)a{16}$", TakeTurns(32, SendQueue.LongSilenceMilliseconds));
    }

    [Fact]
    public void Stream_is_overtaken_only_briefly_while_memory_is_short()
    {
        var photo = Add("u=7");
        Add("u=0");

        Assert.Same(photo, _queue.Dequeue(FairShare.BriefWaitMilliseconds, isMemoryShort: true));
    }

    [Fact]
    public void Short_messages_pass_up_to_the_size_of_one_turn_between_two_turns()
    {
        Add("u=0");
        var other = new SendTicket("other");

        Assert.False(_queue.TryBypass(other, 2000));
        Assert.Equal(16, Enumerable.Range(0, 100).Count(_ => _queue.TryBypass(other, 1024)));
        TakeTurns(1, now: 0);
        Assert.True(_queue.TryBypass(other, 1024));
    }

    [Fact]
    public void Updates_for_streams_that_never_open_are_forgotten()
    {
        for (var id = 0; id <= 100; id++)
            _queue.UpdateEarly(id, Priority.Default);

        Assert.Equal(6, Add("u=6").Priority.Urgency);
    }

    private SendTicket Add(string priority)
    {
        var ticket = new SendTicket((char)('a' + _queue.Count));
        ticket.Begin(_queue.Count);
        _queue.Open(ticket, PriorityField.Parse(Encoding.ASCII.GetBytes(priority)));
        _queue.Enqueue(ticket, now: 0);
        return ticket;
    }

    private string TakeTurns(int count, long now) => string.Concat(Enumerable.Range(0, count).Select(_ =>
    {
        var ticket = _queue.Dequeue(now)!;
        _queue.Enqueue(ticket, now);
        return ticket.Stream;
    }));
}
