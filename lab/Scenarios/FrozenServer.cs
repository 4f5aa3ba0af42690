using HaActors.Lab.Measure;
using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Scenarios;

/// <summary>A step in which a web server freezes but still passes its TCP check, and new requests avoid it.</summary>
internal static class FrozenServer
{
    private const string Backend = "pages";
    private const int Port = 8080;
    private const int Requests = 60;

    // Half of its share.
    private const int MaxDelayed = Requests / 6;

    private static readonly TimeSpan RequestInterval = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    /// <param name="host">The node on whose machine the server runs.</param>
    public static void Run(ScenarioReporter reporter, LabSite site, LabNode host)
    {
        reporter.Step($"A web server on {host.Name} freezes");
        AddBackend(reporter, site);
        var address = site.Addresses[0];
        var served = new HashSet<string?>();
        reporter.Require(Timeout, "three servers share the requests", () =>
        {
            served.Add(Fetch(address));
            return site.Nodes.All(node => served.Contains(node.Name));
        });

        var server = LabNetwork.ListProcesses(host.Name).Single(IsWebServer);
        List<Task<string?>> pending;
        LabNative.Signal(server, LabNative.SigStop);
        try
        {
            pending = SendRequests(address);
            reporter.Await(Timeout, "the server is named as a suspect, although its check passes", () =>
                ReadRows(site, host).Any(row => row["suspect"] == "unresponsive" && row["state"] == "up"));
        }
        finally
        {
            LabNative.Signal(server, LabNative.SigContinue);
        }

        var hosts = Task.WhenAll(pending).GetAwaiter().GetResult();
        var failed = hosts.Count(name => name is null);
        var delayed = hosts.Count(name => name == host.Name);
        reporter.Check(failed == 0, $"{failed} of {Requests} requests failed");
        reporter.Check(delayed is > 0 and <= MaxDelayed, $"{delayed} had reached the server and waited for it; the others avoided it");
        reporter.RecordMeasurement($"{failed} of {Requests} requests failed, {delayed} waited for the server");
        reporter.Await(Timeout, "the server has resumed and is trusted again", () =>
            Enumerable.Range(0, 6).Select(_ => Fetch(address)).ToList().Contains(host.Name)
            && ReadRows(site, host).All(row => row["suspect"].Length == 0));
    }

    private static void AddBackend(ScenarioReporter reporter, LabSite site)
    {
        var servers = site.Nodes.Select(node => $"{node.Name}.address = \"{node.Address}:{ClusterConfig.FirstServerPort}\"");
        LabSite.AppendSharedConfig($$"""
            ha.frontends.{{Backend}} { bind = "*:{{Port}}", mode = http, backend = {{Backend}} }
            ha.backends.{{Backend}} { server-failover = on, check.type = tcp, servers { {{string.Join(", ", servers)}} } }
            """);
        reporter.Check(site.Nodes.All(node => node.Pbm("config", "reload").Status == 0), "a reload adds a backend with server-failover");
    }

    private static List<Task<string?>> SendRequests(string address)
    {
        var pending = new List<Task<string?>>();
        for (var i = 0; i < Requests; i++)
        {
            pending.Add(Task.Factory.StartNew(
                () => Fetch(address), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default));
            Thread.Sleep(RequestInterval);
        }

        return pending;
    }

    /// <summary>Returns the machine whose server has responded, or null after an error.</summary>
    private static string? Fetch(string address) =>
        ConnectProbe.Fetch(LabSite.Client, address, Port, Timeout)?.Trim().Split(':') is [var host, var port]
        && port == $"{ClusterConfig.FirstServerPort}"
            ? host
            : null;

    private static IEnumerable<IReadOnlyDictionary<string, string>> ReadRows(LabSite site, LabNode host) =>
        site.Nodes.SelectMany(node => node.ShowTable("lb")).Where(row => row["backend"] == Backend && row["server"] == host.Name);

    private static bool IsWebServer(int process)
    {
        try
        {
            return File.ReadAllText($"/proc/{process}/cmdline").Contains("\0serve\0", StringComparison.Ordinal);
        }
        catch (IOException)
        {
            // The process has ended since it was listed.
            return false;
        }
    }
}
