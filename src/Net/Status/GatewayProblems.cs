namespace HaActors.Net.Status;

/// <summary>Turns the results of the gateway probes into problems.</summary>
public static class GatewayProblems
{
    public static void Update(NodeProblems problems, SegmentSnapshot observed)
    {
        problems.Clear(ProblemKind.Misdirected, vip => !observed.Misdirected.Contains(vip));
        foreach (var vip in observed.Misdirected)
        {
            var text = $"the gateway does not send {vip} to this node, despite announcements. Check its ARP or neighbour entry, "
                + "and that it passes UDP port 3785 (gateway-probe).";
            problems.Raise(ProblemKind.Misdirected, vip, text);
        }
    }
}
