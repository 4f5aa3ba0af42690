using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy;

namespace HaActors.Net.Tests.Redundancy;

/// <summary>Drives one state machine and formats its effects as text: <c>advert:100 add garp start:Advert=50000 stop</c>.</summary>
internal sealed class MachineDriver(RedundancyParameters parameters, byte priority)
{
    public const uint Own = 10;
    public const uint Lower = 9;
    public const uint Higher = 11;
    public const long Interval = 50_000;

    /// <summary>
    /// Bursts of three rounds, or one round in reply to a lower-priority Master. No second burst, refresh or verification probes.
    /// </summary>
    public static readonly GarpTimes Garp =
        new(Repeat: 3, Delay: 0, Interval: 10_000, Refresh: 0, RefreshRepeat: 1, LowerPrioRepeat: 1, LowerPrioDelay: 0, Verify: 0);

    /// <summary>50 ms adverts, with immediate preemption.</summary>
    public static readonly RedundancyParameters Default = new(Election.Vrrp3, Own, Interval, Preempt: true, 0, Garp);

    /// <summary>The same with CARP: advbase 1 s, so priority 100 is advskew 154 and adverts every 1.601562 s.</summary>
    public static readonly RedundancyParameters Carp = Default with { Election = Election.Carp, Interval = 1_000_000 };

    /// <summary>The same with VRRP version 2 and an interval of 1 s.</summary>
    public static readonly RedundancyParameters Vrrp2 = Default with { Election = Election.Vrrp2, Interval = 1_000_000 };

    /// <summary>Returns the parameters above for a protocol.</summary>
    public static RedundancyParameters Of(RedundancyProtocol protocol) => protocol switch
    {
        RedundancyProtocol.Carp => Carp,
        RedundancyProtocol.Vrrp2 => Vrrp2,
        _ => Default,
    };

    public RedundancyState State { get; private set; } = RedundancyState.Initial(priority, parameters.Interval);

    public RedundancyParameters Parameters { get; set; } = parameters;

    public string Apply(RedundancyEvent e)
    {
        EffectList effects = default;
        State = RedundancyMachine.Step(Parameters, State, e, ref effects);
        return string.Join(' ', Enumerable.Range(0, effects.Count).Select(i => Text(effects[i])));
    }

    public string Apply(RedundancyEventKind kind) => Apply(RedundancyEvent.From(kind));

    public string ReceiveAdvert(byte advertPriority, uint source = Higher, long interval = Interval) =>
        Apply(RedundancyEvent.ForAdvert(advertPriority, source, interval));

    public string Fire(RedundancyTimer timer, long lateness = 0) => Apply(RedundancyEvent.TimerFired(timer, lateness));

    /// <summary>A machine of priority 100 in a state; a Backup follows <see cref="Higher"/> of priority 200.</summary>
    public static MachineDriver In(VipState state, RedundancyParameters? parameters = null)
    {
        var machine = new MachineDriver(parameters ?? Default, 100);
        if (state == VipState.Initialize)
            return machine;
        machine.Apply(RedundancyEventKind.Startup);
        if (state == VipState.Backup)
            machine.ReceiveAdvert(200, interval: machine.Parameters.Election.AdvertInterval(200, machine.Parameters.Interval));
        else
            machine.Fire(RedundancyTimer.MasterDown);
        return machine;
    }

    private static string Text(RedundancyEffect effect) => effect.Kind switch
    {
        RedundancyEffectKind.SendAdvert => $"advert:{effect.Priority}",
        RedundancyEffectKind.ProbeMaster => $"ask:{effect.Priority}",
        RedundancyEffectKind.AddAddresses => "add",
        RedundancyEffectKind.RemoveAddresses => "remove",
        RedundancyEffectKind.SendGratuitous => "garp",
        RedundancyEffectKind.ProbeNeighbours => "ask",
        RedundancyEffectKind.EvaluateNeighbours => "judge",
        RedundancyEffectKind.StartTimer => $"{effect.Timer}={effect.Delay}",
        RedundancyEffectKind.StopTimer => $"{effect.Timer}=off",
        RedundancyEffectKind.StopTimers => "stop",
        _ => effect.Kind.ToString(),
    };
}
