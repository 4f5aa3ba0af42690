namespace HaActors.Sim.Model;

/// <summary>The connections that one process has accepted for one slot. They share their fate, so the latest one stands for all.</summary>
internal sealed class OpenConnection(SiteVip vip, int slot, NodeProcess process)
{
    public SiteVip Vip => vip;

    public int Slot => slot;

    public NodeProcess Process => process;

    public TimeSpan OpenedAt { get; set; }

    /// <summary>How many connections this one stands for.</summary>
    public int Count { get; set; }

    public SegmentFate LastFate { get; set; }

    public override string ToString() => $"a connection to {vip.Name} on {process.Machine.Name}, opened at {OpenedAt.TotalSeconds:0.00} s";
}
