namespace HaActors.Sim.Model;

/// <summary>
/// The clients behind the gateway. They connect to every VIP twenty times a second. The gateway's ARP entries never expire, so a missing
/// announcement always shows as an outage.
/// </summary>
internal sealed class Clients(Site site)
{
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);

    private readonly Machine?[] _arp = new Machine?[site.Vips.Length];

    /// <summary>A new client has connected to a VIP. The text is null if it was served, and otherwise the reason for its failure.</summary>
    public event Action<SiteVip, string?>? Requested;

    public void Start() => site.Simulation.Every(Interval, () =>
    {
        foreach (var vip in site.Vips)
        {
            var failure = Connect(vip);
            Requested?.Invoke(vip, failure);
        }
    });

    /// <summary>Updates the gateway's ARP entry.</summary>
    public void Learn(SiteVip vip, Machine machine)
    {
        if (_arp[vip.Index] == machine)
            return;

        _arp[vip.Index] = machine;
        site.Simulation.Record("gateway", $"sends {vip.Name} to {machine.Name}");
    }

    private string? Connect(SiteVip vip)
    {
        if (_arp[vip.Index] is not { } machine)
            return "no node has announced the address";
        if (!machine.IsReachable || machine.Process is not { } process)
            return $"{machine.Name} does not respond";
        if (!machine.Owns(vip))
            return $"{machine.Name} does not have the address";
        if (process.FindRefusal() is { } refusal)
            return refusal;

        process.DataPlane.BytesIn++;
        return null;
    }
}
