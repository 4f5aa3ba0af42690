using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using HaActors.Lab.Network;

namespace HaActors.Bench.Idle;

/// <summary>A pair of load balancers in its own lab, with one VIP and HTTP sites that share one checked server.</summary>
/// <param name="lab">The lab's name.</param>
internal abstract class IdleSite(string lab) : IDisposable
{
    public const string Vip = "10.77.0.100";

    public const string Client = "c";
    protected const string Server = "10.77.0.50:8080";

    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);

    private readonly List<Process> _processes = [];

    public static IReadOnlyList<string> Hosts { get; } = ["h1", "h2"];

    /// <summary>The mean per host, since the start.</summary>
    public TimeSpan Cpu => new(_processes.Sum(process => new ProcessTree(process.Id).ReadCpuTime().Ticks) / RunningHosts);

    /// <summary>The mean per host.</summary>
    public double OwnMegabytes => _processes.Sum(process => new ProcessTree(process.Id).ReadOwnBytes()) / 1048576.0 / RunningHosts;

    private int RunningHosts { get; set; }

    /// <summary>Requests the first site, and returns true for status 200.</summary>
    public static bool Request(Socket socket)
    {
        socket.Send("GET / HTTP/1.1\r\nHost: s0.test\r\n\r\n"u8);
        Span<byte> response = stackalloc byte[1024];
        return response[..socket.Receive(response)].StartsWith("HTTP/1.1 200"u8);
    }

    /// <summary>Ends all programs, and creates the network and the server again.</summary>
    public void Reset()
    {
        Dispose();
        var addresses = Hosts.ToDictionary(host => host, host => $"{LabCluster.AddressOf(host)}/24");
        addresses[Client] = "10.77.0.50/24";
        LabNetwork.Create(addresses);
        var file = Write("server.cfg", $"frontend s\n mode http\n timeout client 9s\n bind {Server}\n http-request return status 200");
        Shell.Run("ip", [.. On(Client), "haproxy", "-D", "-n", "2000", "-f", file]);
    }

    /// <summary>Returns a stopwatch that has run since the start.</summary>
    public Stopwatch Start(string host, int sites)
    {
        LabNetwork.Name = lab;
        var commands = Configure(host, sites);
        var watch = Stopwatch.StartNew();
        _processes.AddRange(commands.Select(command => Shell.Start(PathOf($"{host}.log"), "ip", [.. On(host), .. command])));
        RunningHosts++;
        return watch;
    }

    public void AwaitResponse(string address)
    {
        LabNetwork.Name = lab;
        var isServed = false;
        NamespaceThread.Start(Client, () =>
        {
            for (var watch = Stopwatch.StartNew(); watch.Elapsed < StartTimeout && !(isServed = TryRequest(address));)
                Thread.Sleep(PollInterval);
        }).Join();
        if (!isServed)
            throw new BenchException($"{address} does not serve:\n{File.ReadAllText(PathOf("h1.log"))}");
    }

    /// <summary>True if the hosts work as a pair. In any other state their CPU time is not comparable.</summary>
    public virtual bool IsPair()
    {
        LabNetwork.Name = lab;
        return Hosts.Count(host => LabNetwork.ReadAddresses(host).Contains(Vip)) == 1;
    }

    /// <summary>Runs the status command. Returns its duration, or NaN if there is no such command.</summary>
    public virtual double MeasureStatusSeconds() => double.NaN;

    public void Dispose()
    {
        LabNetwork.Name = lab;
        LabNetwork.Remove();
        _processes.ForEach(process => process.Dispose());
        _processes.Clear();
        RunningHosts = 0;
    }

    protected static string PathOf(string file) => Path.Combine(LabNetwork.StateFolder, file);

    protected static string Write(string file, string text)
    {
        File.WriteAllText(PathOf(file), $"{text}\n");
        return PathOf(file);
    }

    protected static string ForEachSite(int sites, Func<string, string> line) =>
        string.Join('\n', Enumerable.Range(0, sites).Select(number => line($"s{number}.test")));

    /// <summary>Writes a host's files and returns its commands.</summary>
    protected abstract string[][] Configure(string host, int sites);

    /// <summary>The arguments of ip(8) that precede a command.</summary>
    protected string[] On(string host)
    {
        LabNetwork.Name = lab;
        return ["netns", "exec", LabNetwork.NamespaceOf(host)];
    }

    private static bool TryRequest(string address)
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            // The send timeout also limits the connect, whose SYN would be repeated only after a second.
            (socket.SendTimeout, socket.ReceiveTimeout) = (50, 5000);
            socket.Connect(IPAddress.Parse(address), 80);
            return Request(socket);
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
