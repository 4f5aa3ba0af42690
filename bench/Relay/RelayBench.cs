using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using HaActors.Lab.Network;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;
using HaActors.Net.Steering;
using HaActors.Net.Wire;
using Microsoft.Extensions.Logging.Abstractions;

namespace HaActors.Bench.Relay;

/// <summary>
/// The time that the relay's rules add to packets of a node's own connections. One thread exchanges segments over veth, which delivers them
/// within the system call, while the rules are alternately installed and removed.
/// </summary>
internal static class RelayBench
{
    private const string Own = "10.77.0.11";
    private const string Vip = "10.77.0.101";
    private const int Rounds = 101;
    private const int BatchesPerRound = 21;
    private const int ExchangesPerBatch = 50;

    public static int Run()
    {
        LabNetwork.EnsureRoot();
        LabNetwork.Create(new Dictionary<string, string> { ["client"] = "10.77.0.1/24", ["node"] = $"{Own}/24" });
        try
        {
            Shell.Run("ip", "-n", LabNetwork.NamespaceOf("node"), "addr", "add", Vip, "dev", "eth0");
            NamespaceThread.Start("node", () =>
            {
                using var network = new HandoverNetwork("eth0", IPAddress.Parse(Own), NullLogger.Instance);
                var total = Measure(network, Vip, "with a client of a VIP") + Measure(network, Own, "with a server");
                Console.WriteLine($"a proxied request, which has one of each: {total:+0;-0} ns");
            }).Join();
            return 0;
        }
        finally
        {
            LabNetwork.Remove();
        }
    }

    /// <returns>The added nanoseconds for one received and one sent packet.</returns>
    private static double Measure(HandoverNetwork network, string address, string title)
    {
        using var listener = new TcpListener(IPAddress.Parse(address), 80);
        listener.Start();
        TcpClient? opened = null;
        NamespaceThread.Start("client", () => opened = new TcpClient(address, 80)).Join();
        using var client = opened!;
        using var server = listener.AcceptSocket();

        var vip = new VipSettings(
            "web", 51, [new IpPrefix(IPAddress.Parse(Vip), 24)], "eth0", default, default, true, default, null, [], 1, [],
            new(0, default, default));
        var plan = new RelayPlan([new RelayLink("eth0", [vip], [new RelayPeer(new MacAddress(2), RelayPeerState.Present)])], [vip], [])
        {
            Sole = [vip.Name],
        };
        var rounds = Enumerable.Range(0, Rounds).Select(_ => (Without: TimeUnder(RelayPlan.Empty), With: TimeUnder(plan))).ToArray();
        var added = Median(rounds.Select(round => round.With - round.Without));
        Console.WriteLine($"an exchange {title}: {Median(rounds.Select(round => round.Without)):0} ns, {added:+0;-0} ns with the rules");
        return added;

        double TimeUnder(RelayPlan rules)
        {
            if (network.RelayAsync(rules).Result is not { IsSupported: true, Error: null })
                throw new BenchException("the kernel rejected the relay's rules");
            return Median(Enumerable.Range(0, BatchesPerRound).Select(_ => TimeExchange(client.Client, server)));
        }
    }

    private static double TimeExchange(Socket client, Socket server)
    {
        Span<byte> data = stackalloc byte[64];
        var start = Stopwatch.GetTimestamp();
        for (var i = 0; i < ExchangesPerBatch; i++)
        {
            client.Send(data);
            server.Receive(data);
            server.Send(data);
            client.Receive(data);
        }

        return Stopwatch.GetElapsedTime(start).TotalNanoseconds / ExchangesPerBatch;
    }

    private static double Median(IEnumerable<double> values)
    {
        var sorted = values.Order().ToArray();
        return sorted[sorted.Length / 2];
    }
}
