using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace HaActors.Bench.Proxy;

/// <summary>A running proxy, pinned to the first processors. The clients and servers use the others.</summary>
internal sealed class Contender : IDisposable
{
    public const string Ours = "haactors", HaProxyName = "haproxy", NginxName = "nginx", RelayName = "relay";

    // The name of the runtime's background compiler thread, truncated to the kernel's limit of 15 characters.
    private const string CompilerThread = ".NET Tiered Com";

    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(60);

    // The first port of the next proxy under test. Each proxy gets 100 ports, all below the ephemeral range.
    private static int _nextPort = 10_000;

    private readonly Process _process;
    private readonly int _firstPort;
    private readonly Service[] _services;
    private string _output = "";

    private Contender(string name, int firstPort, int cores, Service[] services, params string[] command)
    {
        (Name, _firstPort, _services) = (name, firstPort, services);
        _process = Tools.StartOnCpus($"0-{cores - 1}", command);
        // A full pipe would block the process.
        _process.OutputDataReceived += (_, line) => _output += line.Data + "\n";
        _process.ErrorDataReceived += (_, line) => _output += line.Data + "\n";
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
        AwaitService();
    }

    public string Name { get; }

    /// <summary>Starts a complete node. It has one event loop for each of its cores.</summary>
    public static Contender StartHaActors(Workspace workspace, int cores = 1)
    {
        var port = _nextPort += 100;
        var file = workspace.WriteFile("node.conf", new ContenderConfigs(workspace, port, cores).HaActors);
        return new Contender(Ours, port, cores, Enum.GetValues<Service>(), workspace.Node, "node", "--config", file);
    }

    public static Contender StartHaProxy(Workspace workspace, int cores = 1)
    {
        var port = _nextPort += 100;
        var file = workspace.WriteFile("haproxy.cfg", new ContenderConfigs(workspace, port, cores).HaProxy);
        return new Contender(
            HaProxyName, port, cores, Enum.GetValues<Service>(), "sh", "-c", "exec haproxy -db -f \"$0\" >>\"$0.log\"", file);
    }

    public static Contender StartNginx(Workspace workspace)
    {
        var port = _nextPort += 100;
        var file = workspace.WriteFile("nginx.conf", new ContenderConfigs(workspace, port, 1).Nginx);
        Service[] services = [.. Enum.GetValues<Service>().Where(service => service != Service.Limited)];
        return new Contender(NginxName, port, 1, services, "nginx", "-p", workspace.Folder, "-c", file);
    }

    /// <summary>
    /// Starts Programs/relay.c, a bare TCP relay. It does not parse HTTP, so one port serves both the TCP and the HTTP scenarios.
    /// </summary>
    public static Contender StartRelay(Workspace workspace)
    {
        var (port, server) = (_nextPort += 100, Endpoints.Web[0]);
        return new Contender(RelayName, port, 1, [Service.Tcp], workspace.Relay, $"{port}", $"{server.Address}", $"{server.Port}");
    }

    public IPEndPoint EndpointOf(Service service) => new(IPAddress.Loopback, _firstPort + (Name == RelayName ? 0 : (int)service));

    /// <summary>Resident memory in bytes: proc_pid_status(5), VmRSS.</summary>
    public long ReadResidentBytes()
    {
        var line = File.ReadLines($"/proc/{_process.Id}/status").First(each => each.StartsWith("VmRSS:", StringComparison.Ordinal));
        return long.Parse(line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[1], CultureInfo.InvariantCulture) * 1024;
    }

    /// <summary>
    /// Starts measuring CPU time. The returned function gives the CPU time used since then, by all threads and by the JIT compiler's
    /// thread.
    /// </summary>
    public Func<(TimeSpan All, TimeSpan Compiler)> StartCpuClock()
    {
        var before = Threads().ToDictionary(thread => thread.Folder, thread => thread.Cpu);
        return () => Threads().Aggregate((All: TimeSpan.Zero, Compiler: TimeSpan.Zero), (sum, thread) =>
        {
            var used = thread.Cpu - before.GetValueOrDefault(thread.Folder);
            return (sum.All + used, thread.Name == CompilerThread ? sum.Compiler + used : sum.Compiler);
        });
    }

    public void Dispose()
    {
        Tools.Stop(_process);
        _process.Dispose();
    }

    // Reads each thread's CPU time from schedstat, which counts nanoseconds. The stat file counts 10 ms ticks, which are too coarse for a
    // one-second run at partial load.
    private List<(string Folder, string Name, TimeSpan Cpu)> Threads()
    {
        var threads = new List<(string, string, TimeSpan)>();
        foreach (var folder in Directory.GetDirectories($"/proc/{_process.Id}/task"))
        {
            try
            {
                var nanoseconds = long.Parse(File.ReadAllText($"{folder}/schedstat").Split(' ')[0], CultureInfo.InvariantCulture);
                threads.Add((folder, File.ReadAllText($"{folder}/comm").TrimEnd(), TimeSpan.FromMicroseconds(nanoseconds / 1000)));
            }
            catch (IOException)
            {
                // The thread has ended, which it does only after being idle for seconds.
            }
        }

        return threads;
    }

    private void AwaitService()
    {
        var waited = Stopwatch.StartNew();
        while (!_services.All(service => IsReady(EndpointOf(service), sendsRequest: service is Service.Tcp or Service.Http)))
        {
            if (_process.HasExited || waited.Elapsed > StartTimeout)
            {
                Tools.Stop(_process);
                throw new BenchException($"{Name} does not serve: {_output.Trim()}");
            }

            Thread.Sleep(20);
        }
    }

    // A node listens before its servers are up, so only a response shows that it is ready.
    private static bool IsReady(IPEndPoint endpoint, bool sendsRequest)
    {
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { ReceiveTimeout = (int)StartTimeout.TotalMilliseconds };
        try
        {
            socket.Connect(endpoint);
            if (!sendsRequest)
                return true;
            socket.Send("GET /100 HTTP/1.1\r\nHost: bench.test\r\n\r\n"u8);
            var response = new byte[4096];
            return response.AsSpan(0, socket.Receive(response)).StartsWith("HTTP/1.1 200"u8);
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
