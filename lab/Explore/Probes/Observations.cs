namespace HaActors.Lab.Explore.Probes;

/// <summary>The nodes that replied to one ARP request for an address, in name order.</summary>
internal sealed record OwnerSample(DateTime Time, string Address, IReadOnlyList<string> Owners)
{
    public string OwnerNames => Owners.Count == 0 ? "no node" : string.Join('+', Owners);
}

/// <summary>One request on a new connection.</summary>
/// <param name="Time">When the client began to connect.</param>
/// <param name="Error">Null if the response arrived within <see cref="ClientProbe.RequestTimeout"/>.</param>
internal sealed record RequestSample(DateTime Time, string Address, string? Error);

/// <summary>A long connection that was working and then failed.</summary>
/// <param name="Node">The node that proxied it.</param>
internal sealed record LostConnection(DateTime Opened, DateTime Lost, string Address, string Node, string Error);

/// <summary>One reading of a node's <c>/status.json</c>.</summary>
/// <param name="IsGood">The node responded, and every row of its status has the level "good" or "wanted".</param>
internal sealed record StatusSample(DateTime Requested, DateTime Received, string Node, bool IsGood, string Text);

/// <summary>A period in which a runnable thread got no CPU time.</summary>
/// <param name="OfProbes">True if it was the explorer's own thread, false if it was a thread of a node.</param>
internal sealed record MachineStall(DateTime From, DateTime To, bool OfProbes);

/// <summary>A line of the report.</summary>
internal sealed record TimelineEntry(DateTime Time, string Text);
