using System.Runtime.CompilerServices;

namespace HaActors.Net.Redundancy;

/// <summary>The actions that a state machine can request.</summary>
public enum RedundancyEffectKind
{
    /// <summary>Send an advert with <see cref="RedundancyEffect.Priority"/>.</summary>
    SendAdvert,

    /// <summary>
    /// Probe the Master by sending an advert with <see cref="RedundancyEffect.Priority"/>. The advert goes only to the Master if its
    /// location is known, because other Backups would mistake this node for a low-priority Master, which CARP replaces immediately.
    /// </summary>
    ProbeMaster,

    /// <summary>Add all addresses of the VIP to the interface. May fail.</summary>
    AddAddresses,

    /// <summary>Remove all addresses of the VIP from the interface. A missing address is not an error.</summary>
    RemoveAddresses,

    /// <summary>Send one round of gratuitous ARP: one request and one reply per address.</summary>
    SendGratuitous,

    /// <summary>
    /// Send an ARP or NDP probe to each known neighbour, to verify that it replies to our MAC address. Later rounds probe only the
    /// neighbours that have not replied.
    /// </summary>
    ProbeNeighbours,

    /// <summary>Warn the operator about neighbours that never replied.</summary>
    EvaluateNeighbours,

    /// <summary>Start or restart <see cref="RedundancyEffect.Timer"/>.</summary>
    StartTimer,

    /// <summary>Stop every timer of the machine.</summary>
    StopTimers,

    /// <summary>Stop <see cref="RedundancyEffect.Timer"/> if it is running.</summary>
    StopTimer,
}

/// <summary>
/// An action requested by the state machine. Effects run in order. If one fails, the rest are dropped and the state machine is notified.
/// </summary>
/// <param name="Priority">For SendAdvert and ProbeMaster.</param>
/// <param name="Timer">For StartTimer and StopTimer.</param>
/// <param name="Delay">For StartTimer: microseconds from now.</param>
public readonly record struct RedundancyEffect(
    RedundancyEffectKind Kind, byte Priority = 0, RedundancyTimer Timer = default, long Delay = 0);

/// <summary>The ordered effects of one step, in a buffer of fixed size so that a step allocates nothing.</summary>
public struct EffectList
{
    // The maximum number of effects per step. The transition to Master produces the most, which is 9.
    private const int Capacity = 10;

    private Buffer _items;

    public int Count { get; private set; }

    public readonly RedundancyEffect this[int index] => _items[index];

    public void Clear() => Count = 0;

    internal void Add(RedundancyEffectKind kind, byte priority = 0) => _items[Count++] = new(kind, priority);

    internal void StartTimer(RedundancyTimer timer, long delay) => _items[Count++] = new(RedundancyEffectKind.StartTimer, 0, timer, delay);

    internal void StopTimer(RedundancyTimer timer) => _items[Count++] = new(RedundancyEffectKind.StopTimer, 0, timer);

    [InlineArray(Capacity)]
    private struct Buffer
    {
        private RedundancyEffect _first;
    }
}
