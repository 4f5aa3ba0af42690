using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using HaActors.Lab.Measure;
using HaActors.Lab.Network;

namespace HaActors.Lab.Overload;

/// <summary>
/// Floods one node that has 512 MB with stalled clients. It must keep running, serve ordinary clients on the flooded frontend and on
/// another one, reload, and respond to operators. Requires a lab created with <see cref="Hosts"/>.
/// </summary>
/// <param name="programs">The folder that contains haactors and pbm.</param>
/// <param name="certificate">A file with a certificate and its key.</param>
public sealed class OverloadTrial(string programs, string certificate, Action<string> report)
{
    private const string Host = "a";
    private const string Address = "10.77.0.11";
    private const int PlainPort = 80, OtherPort = 81, TlsPort = 443;
    private const int PagePort = 8081, UploadPort = 8082, DownloadPort = 8083;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    public static IReadOnlyDictionary<string, string> Hosts { get; } = new Dictionary<string, string> { [Host] = $"{Address}/24" };

    /// <returns>The node's status at the end of the last flood.</returns>
    /// <exception cref="LabException">The trial failed.</exception>
    public string Run(int clients, IEnumerable<(ClientProtocol Protocol, StallPoint Point)> floods)
    {
        // Small socket buffers leave the stalled data in the node rather than in the kernel.
        Shell.Run(
            "ip", "netns", "exec", LabNetwork.NamespaceOf(Host), "sysctl", "net.ipv4.tcp_rmem=4096 16384 16384",
            "net.ipv4.tcp_wmem=4096 16384 16384");
        Shell.Run("ip", "-n", LabNetwork.NamespaceOf(Host), "link", "set", "lo", "mtu", "1500");
        using var pages = PageServer.Start(Host, PagePort);
        using var node = StartNode();
        var status = "";
        NamespaceThread.Start(Host, () =>
        {
            using var uploads = new StalledServer(UploadPort, []);
            using var downloads = new StalledServer(
                DownloadPort, [.. "HTTP/1.1 200 OK\r\nContent-Length: 9999999\r\n\r\n"u8, .. new byte[2 << 20]]);
            foreach (var (protocol, point) in floods)
                status = Flood(node, protocol, point, clients);
        }).Join();
        return status;
    }

    private LabNode StartNode()
    {
        var node = new LabNode(Host, Address, programs);
        new LabCluster(node).Configure($$"""
            ha {
              frontend-defaults {
                mode = http, maxconn = 100000, timeout-http-request = 10m, timeout-client = 10m, timeout-server = 10m
                rules = ["use-backend uploads if { path /upload }", "use-backend downloads if { path /download }"]
              }
              frontends.plain { bind = ["*:{{PlainPort}}"], backend = pages }
              frontends.other { bind = ["*:{{OtherPort}}"], backend = pages }
              frontends.secure { bind = ["*:{{TlsPort}}"], backend = pages, tls.certificates = ["{{certificate}}"] }
              backends.pages.servers.s1.address = "127.0.0.1:{{PagePort}}"
              backends.uploads.servers.s1.address = "127.0.0.1:{{UploadPort}}"
              backends.downloads.servers.s1.address = "127.0.0.1:{{DownloadPort}}"
            }

            """);
        // The limit counts thread stacks even if they are not used.
        node.Start("prlimit", $"--data={512 << 20}", $"--stack={2 << 20}");
        var waited = Stopwatch.StartNew();
        while (ConnectProbe.Fetch(Host, Address, OtherPort) is null)
        {
            if (!node.IsRunning || waited.Elapsed > Timeout)
                throw new LabException($"the node did not start: {File.ReadAllText(node.Log)}");
            Thread.Sleep(100);
        }

        return node;
    }

    private string Flood(LabNode node, ClientProtocol protocol, StallPoint point, int count)
    {
        var port = protocol == ClientProtocol.Tls ? TlsPort : PlainPort;
        using var clients = new StalledClients();
        clients.Connect(new IPEndPoint(IPAddress.Loopback, port), protocol, point, count);
        var other = Fetch(OtherPort);
        var same = Fetch(port);
        if (node.Pbm("config", "reload") is { Status: not 0 } reload)
            throw new LabException($"the reload failed: {reload.Output}{reload.Error}");
        var metrics = (PageReader.Read(Host, LabNode.PagesPort, "/metrics") ?? throw new LabException("no metrics")).Split('\n');
        if (Metric("internal_errors_total") > 0)
            throw new LabException($"the proxy had internal errors: {File.ReadAllText(node.Log)}");
        if (node.WorkerIds is not [var worker] || File.ReadAllText(node.Log).Contains("connections were lost"))
            throw new LabException($"the worker has ended: {File.ReadAllText(node.Log)}");
        var data = File.ReadLines($"/proc/{worker}/status").Single(line => line.StartsWith("VmData:", StringComparison.Ordinal));
        report($"{protocol,-5} {point,-8} served in {same,4} ms, on another frontend in {other,3} ms; "
            + $"{long.Parse(data[7..^2], CultureInfo.InvariantCulture) >> 10} of 512 MB mapped, {Metric("memory_used_bytes") >> 20} of "
            + $"{Metric("memory_budget_bytes") >> 20} MB charged, {Metric("evictions_total")} evictions so far");
        return node.Pbm("status").Output;

        long Metric(string name) => (long)double.Parse(
            metrics.Single(line => line.StartsWith($"haactors_proxy_{name} ", StringComparison.Ordinal)).Split(' ')[1],
            CultureInfo.InvariantCulture);
    }

    /// <returns>The milliseconds until the response.</returns>
    private static long Fetch(int port)
    {
        var time = Stopwatch.StartNew();
        using var client = new TcpClient("127.0.0.1", port) { ReceiveTimeout = (int)Timeout.TotalMilliseconds };
        using var stream = port == TlsPort ? StalledClients.StartTls(client.GetStream()) : client.GetStream();
        stream.Write("GET / HTTP/1.1\r\nHost: a\r\n\r\n"u8);
        var line = new StreamReader(stream).ReadLine();
        return line == "HTTP/1.1 200 OK" ? time.ElapsedMilliseconds : throw new LabException($"port {port} responded with '{line}'");
    }
}
