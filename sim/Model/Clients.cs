namespace HaActors.Sim.Model;

/// <summary>
/// The clients behind the gateway. Twenty times a second, they connect to every VIP and send on every open connection. The
/// gateway's ARP entries never expire, so a missing announcement always shows as an outage.
/// </summary>
internal sealed class Clients(Site site)
{
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);

    private readonly Machine?[] _arp = new Machine?[site.Vips.Length];

    /// <summary>A new client has connected to a VIP. The text is null if it was served, and otherwise the reason for its failure.</summary>
    public event Action<SiteVip, string?>? Requested;

    /// <summary>A machine has reset a connection.</summary>
    public event Action<OpenConnection, Machine>? ConnectionReset;

    public List<OpenConnection> Connections { get; } = [];

    public void Start() => site.Simulation.Every(Interval, () =>
    {
        SendSegments();
        foreach (var vip in site.Vips)
        {
            var failure = Connect(vip);
            Requested?.Invoke(vip, failure);
        }
    });

    /// <summary>The machine in the gateway's ARP entry.</summary>
    public Machine? NextHopOf(SiteVip vip) => _arp[vip.Index];

    /// <summary>Updates the gateway's ARP entry.</summary>
    public void Learn(SiteVip vip, Machine machine)
    {
        if (_arp[vip.Index] == machine)
            return;

        _arp[vip.Index] = machine;
        site.Simulation.Record("gateway", $"sends {vip.Name} to {machine.Name}");
        SendSegments();
    }

    /// <summary>The gateway has lost its carrier, and with it its ARP entries. It asks for each VIP once a second.</summary>
    public void ForgetNextHops()
    {
        Array.Clear(_arp);
        Array.ForEach(site.Vips, Resolve);

        void Resolve(SiteVip vip)
        {
            if (_arp[vip.Index] is not null)
                return;
            site.Lan.Resolve(vip);
            site.Simulation.After(TimeSpan.FromSeconds(1), () => Resolve(vip));
        }
    }

    /// <summary>Sends on every connection. Also called whenever a path changes, so that even a momentary gap is hit.</summary>
    public void SendSegments()
    {
        for (var i = Connections.Count - 1; i >= 0; i--)
        {
            var connection = Connections[i];
            if (_arp[connection.Vip.Index] is null)
                continue;
            var machine = Route(connection.Vip, connection.Slot, out var arrives);
            var kernel = arrives ? machine.Process?.Kernel : null;
            connection.LastFate = kernel?.Receive(connection) ?? SegmentFate.Dropped;
            if (connection.LastFate == SegmentFate.Reset && site.Lan.IsOpen(machine, null))
                Reset(connection, machine);
            else if (connection.LastFate == SegmentFate.Delivered && connection.Process.Machine.IsReachable && !site.IsPlain)
                connection.Process.DataPlane.BytesIn++;
        }
    }

    public void Reset(OpenConnection connection, Machine by)
    {
        by.Record($"resets {connection}");
        Connections.Remove(connection);
        ConnectionReset?.Invoke(connection, by);
    }

    /// <summary>The reason why a new client would fail now; null if it would be served.</summary>
    public string? FindFailure(SiteVip vip) =>
        Enumerable.Range(0, vip.Slots).Select(slot => FindFailure(vip, slot)).FirstOrDefault(failure => failure is not null);

    /// <summary>Follows a packet through the slot tables, and returns the last machine to which it is sent.</summary>
    private Machine Route(SiteVip vip, int slot, out bool arrives)
    {
        Machine? sender = null;
        var machine = _arp[vip.Index]!;
        for (var hops = 0; hops <= site.Machines.Length && site.Lan.IsOpen(sender, machine); hops++)
        {
            if (!vip.IsSpread || machine.Process?.Kernel.FindHolder(slot, sender) is not { } holder)
            {
                arrives = true;
                return machine;
            }

            sender = machine;
            machine = holder;
        }

        arrives = false;
        return machine;
    }

    private string? FindFailure(SiteVip vip, int slot)
    {
        if (_arp[vip.Index] is null)
            return "no node has announced the address";
        var machine = Route(vip, slot, out var arrives);
        if (!arrives || machine.Process is not { Scope.IsRunning: true } process || !site.Lan.IsOpen(machine, null))
            return $"{machine.Name} does not respond";
        if (!process.Kernel.Accepts(vip))
            return $"{machine.Name} does not have the address";
        return process.FindRefusal();
    }

    private string? Connect(SiteVip vip)
    {
        string? failure = null;
        for (var slot = 0; slot < vip.Slots; slot++)
            failure = Connect(vip, slot) ?? failure;
        return failure;
    }

    private string? Connect(SiteVip vip, int slot)
    {
        if (FindFailure(vip, slot) is { } failure)
            return failure;

        var process = Route(vip, slot, out _).Process!;
        process.Machine.ResolveNeighbour();
        var connection = Connections.Find(open => open.Vip == vip && open.Slot == slot && open.Process == process);
        if (connection is null)
            Connections.Add(connection = new OpenConnection(vip, slot, process));
        connection.OpenedAt = site.Now;
        connection.Count++;
        return null;
    }
}
