namespace HaActors.Host.Tests.Admin.Situations;

internal enum FaultScope { Everywhere, FirstServer, FirstNode, OtherPages }

/// <summary>A site with a monitor, its visitors and its recurring fault. Times are seconds.</summary>
/// <param name="Period">The time between two visitors; 0 for none.</param>
/// <param name="Status">That of the requests which the fault hits.</param>
internal sealed record MonitoredSite(string Name, int Period, int Status, FaultScope Scope, int Start, int Length, int Gap)
{
    public const string Url = "/check";

    public static MonitoredSite Draw(Random random, string name)
    {
        return new(
            name, Pick(0, 1, 30), Pick(500, 500, 404, 302, VirtualApplication.Hangs), (FaultScope)Pick(0, 0, 0, 1, 2, 3),
            Pick(0, random.Next(20, 200), random.Next(20, 200)), Pick(4, 25, 50, 130, 1000), Pick(35, 100));

        int Pick(params int[] values) => values[random.Next(values.Length)];
    }

    public int Respond(string url, string node, string server, long now)
    {
        var isHit = Scope switch
        {
            FaultScope.FirstServer => server == VirtualNode.First,
            FaultScope.FirstNode => node == "h1",
            FaultScope.OtherPages => url != Url,
            _ => true,
        };
        return isHit && now >= Start && (now - Start) % (Length + Gap) < Length ? Status : 200;
    }
}
