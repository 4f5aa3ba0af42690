using HaActors.Net.Redundancy;

namespace HaActors.Net.Tests.Redundancy;

/// <summary>Parses the event notation of the tables: kind, or kind:detail.</summary>
internal static class MachineTable
{
    /// <summary>Every state with every event and timer, and adverts of the given priorities.</summary>
    public static IEnumerable<(VipState State, string Event)> Complete(int[] priorities) =>
        from state in Enum.GetValues<VipState>()
        from e in Enum.GetNames<RedundancyEventKind>().Except(["TimerFired", "AdvertReceived", "PriorityChanged"])
            .Concat(Enum.GetNames<RedundancyTimer>().Select(timer => $"TimerFired:{timer}"))
            .Concat(priorities.Select(priority => $"AdvertReceived:{priority}"))
        select (state, e);

    /// <param name="interval">Returns the advert interval for a priority, in microseconds.</param>
    public static RedundancyEvent Event(string text, Func<byte, long> interval)
    {
        var parts = text.Split(':');
        return Enum.Parse<RedundancyEventKind>(parts[0]) switch
        {
            RedundancyEventKind.TimerFired => RedundancyEvent.TimerFired(Enum.Parse<RedundancyTimer>(parts[1])),
            RedundancyEventKind.AdvertReceived => Advert(byte.Parse(parts[1])),
            RedundancyEventKind.PriorityChanged => RedundancyEvent.PriorityChanged(byte.Parse(parts[1])),
            var kind => RedundancyEvent.From(kind),
        };

        RedundancyEvent Advert(byte priority) =>
            RedundancyEvent.ForAdvert(priority, MachineDriver.Higher, interval(priority));
    }
}
