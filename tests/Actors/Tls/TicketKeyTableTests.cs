using HaActors.Actors.Model;
using HaActors.Actors.Tls;
using HaActors.Net.Traffic;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Tls;

public sealed class TicketKeyTableTests
{
    private static readonly TimeSpan Period = TimeSpan.FromHours(1);

    private readonly ManualClock _clock = new();
    private readonly TicketKeyRing _ring = new();
    private readonly TicketKeyRing _peerRing = new();
    private readonly TicketKeyTable _table;
    private readonly TicketKeyTable _peer;

    public TicketKeyTableTests()
    {
        (_table, _peer) = (new TicketKeyTable(_ring, _clock), new TicketKeyTable(_peerRing, _clock));
        _peer.Merge(_table.RotateIfDue(Period));
    }

    [Fact]
    public void Ticket_key_encrypts_for_one_rotation_period_and_decrypts_for_two_more_on_every_node()
    {
        var first = _ring.Current;
        Pass(Period / 2);
        Assert.Same(first, _ring.Current);
        Pass(Period / 2);
        Assert.NotSame(first, _ring.Current);
        Pass(Period);
        Assert.True(Has(_ring, first) && Has(_peerRing, first));
        Pass(Period);
        Assert.False(Has(_ring, first) || Has(_peerRing, first));
        Assert.DoesNotContain(_table.Export(), key => key.Secret == first.Export());
    }

    [Fact]
    public void Peer_receives_a_ticket_key_before_the_key_is_used_for_encryption()
    {
        _clock.Advance(Period);
        _table.RotateIfDue(Period);
        Assert.True(Has(_peerRing, _ring.Current));
        Assert.NotEqual(_ring.Current.Id, _peerRing.Current.Id);
    }

    [Fact]
    public void Receiving_a_key_again_does_not_extend_its_lifetime()
    {
        var (key, copy) = (_ring.Current, _table.Export());
        Pass(2 * Period);
        _peer.Merge(copy);
        Pass(Period);
        Assert.False(Has(_peerRing, key));
    }

    [Fact]
    public void Increasing_the_rotation_period_keeps_old_keys_and_the_current_key_lasts_the_new_period()
    {
        var old = _ring.Current;
        _peer.Merge(_table.RotateIfDue(10 * Period));
        Assert.True(Has(_ring, old));
        _clock.Advance(9 * Period);
        _peer.RotateIfDue(Period);
        Assert.True(Has(_peerRing, _ring.Current));
    }

    [Fact]
    public void Key_count_is_bounded_and_locally_generated_keys_are_not_evicted()
    {
        var own = _table.Export();
        _table.Merge(
            Enumerable.Range(0, 2 * TicketKeyTable.MaxKeys).Select(_ => new SharedTicketKey(TicketKey.Generate().Export(), long.MaxValue)));
        Assert.Equal(TicketKeyTable.MaxKeys, _ring.All.Count);
        Assert.Empty(own.Except(_table.Export()));
    }

    private static bool Has(TicketKeyRing ring, TicketKey key) => ring.All.Any(each => each.Export() == key.Export());

    private void Pass(TimeSpan time)
    {
        _clock.Advance(time);
        _peer.Merge(_table.RotateIfDue(Period));
        _peer.RotateIfDue(Period);
    }
}
