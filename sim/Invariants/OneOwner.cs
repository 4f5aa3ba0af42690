using HaActors.Sim.Model;

namespace HaActors.Sim.Invariants;

/// <summary>While no node is impaired, each VIP has exactly one owner, and moves at most twice for each step of the schedule.</summary>
internal sealed class OneOwner(Site site, FaultInjector faults) : Invariant("one stable owner", site)
{
    private const int MaxMovesPerStep = 2;

    /// <summary>In a planned move the new owner adds the address before the previous owner removes it.</summary>
    private static readonly TimeSpan MaxOverlap = TimeSpan.FromMilliseconds(60);

    private readonly (Machine? Owner, TimeSpan SeenAt, int Moves)[] _vips = new (Machine?, TimeSpan, int)[site.Vips.Length];

    public override void Observe()
    {
        var isQuiet = faults.QuietFor > ElectionGrace;
        foreach (var vip in Site.Vips)
        {
            ref var last = ref _vips[vip.Index];
            var owners = Array.FindAll(Site.Machines, machine => machine.Owns(vip));
            if (owners is not [var owner])
            {
                if (isQuiet && Site.Now - last.SeenAt > MaxOverlap)
                    Fail($"{vip.Name} has the owners [{string.Join(", ", owners.Select(machine => machine.Name))}]");
                continue;
            }

            if (isQuiet && last.Owner is not null && last.Owner != owner && ++last.Moves > MaxMovesPerStep * faults.Injected)
                Fail($"{vip.Name} has moved {last.Moves} times");
            last.Owner = owner;
            last.SeenAt = Site.Now;
        }
    }
}
