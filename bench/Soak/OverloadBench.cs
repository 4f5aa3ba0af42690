using HaActors.Lab.Network;
using HaActors.Lab.Overload;
using HaActors.Tests.Shared;

namespace HaActors.Bench.Soak;

/// <summary>Runs the <see cref="OverloadTrial"/> with every kind of stalled client, one kind after another on the same node.</summary>
internal static class OverloadBench
{
    private const int Clients = 5000;

    public static int Run(string programs)
    {
        using var authority = new TestCa();
        var issued = authority.Issue("localhost");
        File.AppendAllText(issued.Certificate, $"\n{File.ReadAllText(issued.Key)}");
        var floods = from protocol in Enum.GetValues<ClientProtocol>()
                     from point in Enum.GetValues<StallPoint>()
                     select (protocol, point);
        LabNetwork.EnsureRoot();
        LabNetwork.Name = "habenchload";
        LabNetwork.Remove();
        try
        {
            LabNetwork.Create(OverloadTrial.Hosts);
            Console.WriteLine(new OverloadTrial(programs, issued.Certificate, Console.WriteLine).Run(Clients, floods));
            return 0;
        }
        finally
        {
            LabNetwork.Remove();
        }
    }
}
