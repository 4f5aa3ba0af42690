namespace HaActors.Actors.Model;

/// <summary>A session ticket key as one node sends it to another.</summary>
/// <param name="Secret">See <see cref="Net.Traffic.TicketKey.Export"/>.</param>
/// <param name="LifetimeMs">The time until the key must be deleted. It is relative, so the nodes' clocks need not agree.</param>
public sealed record SharedTicketKey(string Secret, long LifetimeMs)
{
    public override string ToString() => nameof(SharedTicketKey);
}
