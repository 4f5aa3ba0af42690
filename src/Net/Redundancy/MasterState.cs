using static HaActors.Net.Redundancy.RedundancyEffectKind;
using static HaActors.Net.Redundancy.RedundancyMachine;

namespace HaActors.Net.Redundancy;

/// <summary>
/// The Master state of <see cref="RedundancyMachine"/>: sends adverts, announces the addresses and yields to a better Master.
/// </summary>
internal static class MasterState
{
    /// <summary>RFC 9568 section 6.4.3. A lower-priority advert gets an immediate reply (RFC 5798 discarded it).</summary>
    public static RedundancyState OnAdvert(in RedundancyParameters p, in RedundancyState s, in RedundancyEvent e, ref EffectList effects)
    {
        if (e.Priority == 0)
            return Advertise(p, s, ref effects);
        var rank = CompareRank(p, s, e);
        if (rank < 0 || (rank == 0 && !p.Election.YieldsTie(e.Source, p.Source)))
            return Advertise(p, AnnounceAgain(p, s, ref effects), ref effects);

        effects.Add(StopTimers);
        effects.Add(RemoveAddresses);

        // The winner may lower its priority before this advert arrives. It must not yield to a node that is no longer the owner.
        effects.Add(SendAdvert, Math.Min(s.Priority, OwnerPriority.MaxBackup));
        if (s.Leaving)
            return RedundancyState.Initial(s.Priority, p.Interval) with { Cause = TransitionCause.Shutdown };
        // The winner replies to that advert. If both nodes have yielded, waiting for three slow adverts would leave the VIP unowned.
        effects.StartTimer(RedundancyTimer.MasterDown, p.ReplyTimeout(s.Priority, e.Interval));
        return RedundancyState.Initial(s.Priority, e.Interval) with
        {
            State = VipState.Backup,
            Master = e.Source,
            MasterPriority = e.Priority,
            Cause = TransitionCause.HigherPriority,
        };
    }

    /// <summary>Becomes Master. When preempting, the advert is sent only after the addresses are added and announced.</summary>
    public static RedundancyState BecomeMaster(
        in RedundancyParameters p, in RedundancyState s, TransitionCause cause, ref EffectList effects)
    {
        effects.Add(AddAddresses);
        var next = SendGarpRound(p, s with { RoundsLeft = p.Garp.Repeat }, ref effects);
        if (s.FastTakeoverReason == FastTakeoverReason.Preempting)
            effects.Add(SendAdvert, s.Priority);
        effects.StartTimer(RedundancyTimer.Advert, p.Election.AdvertInterval(s.Priority, p.Shorten(p.Interval)));
        if (p.Garp.Delay > 0)
            effects.StartTimer(RedundancyTimer.GarpBurst, p.Garp.Delay);
        if (p.Garp.Refresh > 0)
            effects.StartTimer(RedundancyTimer.GarpRefresh, p.Garp.Refresh);
        if (p.Garp.Verify > 0)
            effects.StartTimer(RedundancyTimer.Verify, NeighbourProbeInterval);
        return RedundancyState.Initial(s.Priority, p.Interval) with
        {
            State = VipState.Master,
            RoundsLeft = next.RoundsLeft,
            BurstRounds = p.Garp.Repeat,
            ProbesLeft = p.Garp.Verify,
            Failures = s.Failures,
            FastAdvertsLeft = FastAdvertCount,
            Cause = cause,
        };
    }

    /// <summary>
    /// Sends an advert after a change or in reply to a received advert. The following adverts use the short interval, in case one is lost.
    /// </summary>
    public static RedundancyState Advertise(in RedundancyParameters p, in RedundancyState s, ref EffectList effects) =>
        SendNextAdvert(p, s with { FastAdvertsLeft = FastAdvertCount }, ref effects);

    public static RedundancyState SendNextAdvert(in RedundancyParameters p, in RedundancyState s, ref EffectList effects)
    {
        effects.Add(SendAdvert, s.Priority);
        effects.StartTimer(
            RedundancyTimer.Advert, p.Election.AdvertInterval(s.Priority, s.FastAdvertsLeft > 0 ? p.Shorten(p.Interval) : p.Interval));
        return s with { FastAdvertsLeft = Math.Max(0, s.FastAdvertsLeft - 1) };
    }

    /// <summary>
    /// Handles a peer's request for adverts. Many peers may send one at the same time, so if fast adverts are already being sent, this only
    /// restarts the count of remaining fast adverts.
    /// </summary>
    public static RedundancyState OnAdvertRequested(in RedundancyParameters p, in RedundancyState s, ref EffectList effects) =>
        p.ElectionInterval > 0 && s.FastAdvertsLeft > 0 ? s with { FastAdvertsLeft = FastAdvertCount } : Advertise(p, s, ref effects);

    /// <summary>
    /// Responds to an address conflict with an advert and gratuitous ARP; the conflict itself does not change the ranking. The advert makes
    /// a lower-priority Master yield and makes a higher-priority Master reply. The gratuitous ARP counters a host that sends no adverts and
    /// so is not a Master.
    /// </summary>
    public static RedundancyState OnAddressConflict(in RedundancyParameters p, in RedundancyState s, ref EffectList effects)
    {
        var next = Advertise(p, s, ref effects);
        effects.Add(SendGratuitous);
        return next;
    }

    /// <summary>Announces the addresses as after a takeover, because neighbours still send to the previous MAC address.</summary>
    public static RedundancyState OnMacChanged(in RedundancyParameters p, in RedundancyState s, ref EffectList effects)
    {
        if (p.Garp.Delay > 0)
            effects.StartTimer(RedundancyTimer.GarpBurst, p.Garp.Delay);
        return SendGarpRound(p, s with { RoundsLeft = p.Garp.Repeat, BurstRounds = p.Garp.Repeat }, ref effects);
    }

    /// <summary>
    /// Announces again, because neighbours may have learned the MAC address of a lower-priority Master. A running burst is not shortened.
    /// </summary>
    private static RedundancyState AnnounceAgain(in RedundancyParameters p, in RedundancyState s, ref EffectList effects)
    {
        if (p.Garp.LowerPrioRepeat == 0)
            return s;
        if (p.Garp.LowerPrioDelay > 0)
            effects.StartTimer(RedundancyTimer.GarpBurst, p.Garp.LowerPrioDelay);
        return SendGarpRound(p, s with
        {
            RoundsLeft = Math.Max(s.RoundsLeft, p.Garp.LowerPrioRepeat),
            BurstRounds = Math.Max(s.BurstRounds, p.Garp.LowerPrioRepeat),
        }, ref effects);
    }

    public static RedundancyState StartSecondGarpBurst(in RedundancyParameters p, in RedundancyState s, ref EffectList effects) =>
        SendGarpRound(p, s with { RoundsLeft = Math.Max(s.RoundsLeft, s.BurstRounds), BurstRounds = 0 }, ref effects);

    public static RedundancyState SendGarpRound(in RedundancyParameters p, in RedundancyState s, ref EffectList effects)
    {
        if (s.RoundsLeft == 0)
            return s;
        effects.Add(SendGratuitous);
        if (s.RoundsLeft > 1)
            effects.StartTimer(RedundancyTimer.GarpRound, p.Garp.Interval);
        return s with { RoundsLeft = s.RoundsLeft - 1 };
    }

    public static RedundancyState RefreshGarp(in RedundancyParameters p, in RedundancyState s, ref EffectList effects)
    {
        effects.StartTimer(RedundancyTimer.GarpRefresh, p.Garp.Refresh);
        return SendGarpRound(p, s with { RoundsLeft = Math.Max(s.RoundsLeft, p.Garp.RefreshRepeat) }, ref effects);
    }

    public static RedundancyState VerifyNeighbours(in RedundancyState s, ref EffectList effects)
    {
        if (s.ProbesLeft == 0)
        {
            effects.Add(EvaluateNeighbours);
            return s;
        }

        effects.Add(ProbeNeighbours);
        effects.StartTimer(RedundancyTimer.Verify, NeighbourProbeInterval);
        return s with { ProbesLeft = s.ProbesLeft - 1 };
    }
}
