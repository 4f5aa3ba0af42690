using HaActors.Net.Model.Vips;

namespace HaActors.Net.Redundancy;

/// <summary>
/// Decides whether a backup may act on silence before the protocol's timeout. A release or an ended process is proof, and needs no
/// decision. A silent host may only be paused, so it is replaced early only where that mistake is harmless. Pure.
/// </summary>
public static class TakeoverPolicy
{
    /// <summary>A host that was declared dead and continues within this time would have kept its VIPs under standard timers.</summary>
    public static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(3);

    /// <summary>How long a false takeover counts. Each further pause starts this time again.</summary>
    public static readonly TimeSpan FalseTakeoverRetention = TimeSpan.FromMinutes(10);

    /// <summary>Does not allocate. For a sync group, the greatest result of its VIPs applies.</summary>
    public static TakeoverReason Decide(VipSettings vip, in TakeoverEvidence evidence) => vip switch
    {
        { FastTakeover: FastTakeover.Off } => TakeoverReason.ForcedOff,
        { FastTakeover: FastTakeover.On } => evidence.LacksHeartbeats ? TakeoverReason.NoHeartbeats : TakeoverReason.ForcedOn,
        { Provider: not null } => TakeoverReason.Provider,
        { Notify: not { Master.IsEmpty: true, Backup.IsEmpty: true, Any.IsEmpty: true } } => TakeoverReason.Program,
        { IsRelayed: false } => TakeoverReason.NoRelay,
        _ when evidence.Relay == RelayEvidence.Database => TakeoverReason.Database,
        _ when evidence.Relay == RelayEvidence.Blocked => TakeoverReason.RelayBlocked,
        _ when evidence.LacksHeartbeats => TakeoverReason.NoHeartbeats,
        _ when evidence.HadFalseTakeover => TakeoverReason.FalseTakeover,
        _ when evidence.Relay == RelayEvidence.Untested => TakeoverReason.RelayUntested,
        _ => TakeoverReason.Harmless,
    };

    /// <summary>Decides for a VIP and the rest of its sync group.</summary>
    public static TakeoverReason Decide(VipSettings vip, IEnumerable<VipSettings> all, Func<VipSettings, TakeoverEvidence> evidence) =>
        (vip.Together is null ? [vip] : all.Where(each => each.Together == vip.Together)).Max(each => Decide(each, evidence(each)));

    public static bool IsEarly(this TakeoverReason reason) => reason <= TakeoverReason.Harmless;

    /// <summary>True if a false takeover is known to do harm, rather than not proven to be harmless.</summary>
    public static bool IsHarmful(this TakeoverReason reason) => reason >= TakeoverReason.RelayBlocked;

    /// <summary>The longest time after which any backup replaces a silent owner. Skew_Time is a fraction of the last term.</summary>
    public static TimeSpan MaxTimeout(VipSettings vip) =>
        MinTimeout(vip) + (vip.Protocol == RedundancyProtocol.Vrrp3 ? vip.AdvertInterval : TimeSpan.FromSeconds(1));

    /// <summary>The silence that every backup tolerates (RFC 9568 section 6.1).</summary>
    public static TimeSpan MinTimeout(VipSettings vip) => 3 * vip.AdvertInterval;
}

/// <summary>What a backup has observed about a VIP's owner.</summary>
public readonly record struct TakeoverEvidence(RelayEvidence Relay, bool LacksHeartbeats = false, bool HadFalseTakeover = false);

/// <summary>Whether the owner would still get the segments of its connections after a takeover.</summary>
public enum RelayEvidence
{
    Untested,
    Proven,
    Blocked,

    /// <summary>The VIP has sessions of a database, which end at a move.</summary>
    Database,
}
