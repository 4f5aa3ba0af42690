using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;
using HaActors.Bench.Proxy;
using HaActors.Lab.Network;

namespace HaActors.Bench.Scripts;

/// <summary>Measures the waits of one client while eight others make the same script run without end.</summary>
internal sealed class RunawayCalls(IPEndPoint endpoint)
{
    private const int Clients = 8, CallsPerSecond = 1000, Seconds = 5;
    private const double MaxMedianMilliseconds = 2;

    private static readonly byte[] Request = Encoding.ASCII.GetBytes($"GET {ScriptConfigs.RunawayPath} HTTP/1.1\r\nHost: a\r\n\r\n");

    /// <summary>Returns true if the target is met. Call it on the clients' host.</summary>
    public bool Report()
    {
        IPAddress[] sources = [.. Enumerable.Range(40, Clients).Select(host => IPAddress.Parse($"10.77.0.{host}"))];
        foreach (var source in sources)
            Shell.Run("ip", "addr", "add", $"{source}/{BenchNetwork.PrefixLength}", "dev", "eth0");
        var clock = Stopwatch.StartNew();
        var failedCalls = 0;
        var threads = Array.ConvertAll(
            sources, source => NamespaceThread.Start(BenchNetwork.Client, () => Interlocked.Add(ref failedCalls, Send(source, clock))));
        using var client = new SteadyClient(endpoint, "bench.test");
        List<double> waits = [];
        var lost = 0;
        for (; clock.Elapsed.TotalSeconds < Seconds; Thread.Sleep(2))
        {
            var sent = Stopwatch.GetTimestamp();
            lost += client.TryRequest() ? 0 : 1;
            waits.Add(Stopwatch.GetElapsedTime(sent).TotalMilliseconds);
        }

        foreach (var thread in threads)
            thread.Join();
        var median = ProxyReport.Median(waits);
        var isMet = lost == 0 && median < MaxMedianMilliseconds && failedCalls >= 0.95 * CallsPerSecond * Seconds;
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"Beside {failedCalls / Seconds} runaway calls a second, another client lost {lost} of {waits.Count} requests, and waited "
            + $"{median:0.00} ms at the median and {waits.Max():0.0} ms at most{(isMet ? "" : " (missed)")}."));
        return isMet;
    }

    /// <summary>Returns the number of responses with status 500.</summary>
    private int Send(IPAddress source, Stopwatch clock)
    {
        var response = new byte[4096];
        var failed = 0;
        for (var sent = 0; clock.Elapsed.TotalSeconds < Seconds; sent++)
        {
            var early = TimeSpan.FromSeconds((double)sent * Clients / CallsPerSecond) - clock.Elapsed;
            if (early > TimeSpan.Zero)
                Thread.Sleep(early);
            using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { ReceiveTimeout = 10_000 };
            socket.Bind(new IPEndPoint(source, 0));
            socket.Connect(endpoint);
            socket.Send(Request);
            failed += response.AsSpan(0, socket.Receive(response)).StartsWith("HTTP/1.1 500"u8) ? 1 : 0;
        }

        return failed;
    }
}
