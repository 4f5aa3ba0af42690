using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Https;

/// <summary>
/// Three nodes serve one address and share a certificate from Pebble, the ACME test CA. They must renew it despite faults.
/// </summary>
internal sealed class HttpsScenario
{
    public const int Nodes = 3;
    public const int Addresses = 1;

    private const string Name = "www.lab.test";

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(3);

    private readonly ScenarioReporter _reporter;
    private readonly LabSite _site;
    private readonly Pebble _ca;
    private readonly HttpsClient _client;
    private string? _serial;
    private int _orders;

    private HttpsScenario(ScenarioReporter reporter, LabSite site, TimeSpan lifetime)
    {
        (_reporter, _site) = (reporter, site);
        _ca = new Pebble(LabSite.Watcher, LabSite.WatcherAddress, site.Addresses[0], lifetime);
        _client = new HttpsClient(LabSite.Client, Name, _ca.RootFile);
        foreach (var node in site.Nodes)
        {
            node.UseStateFolder();
            node.Environment.Add("no_proxy=" + LabSite.WatcherAddress);
        }
    }

    public static void Run(ScenarioReporter reporter, LabSite site)
    {
        LabSite.ShortenDownAfter();
        var scenario = new HttpsScenario(reporter, site, TimeSpan.FromSeconds(150));
        scenario.ObtainFirstCertificate();
        scenario.ReplaceUnderLoad("The certificate is renewed under client load", () => { });
        scenario.KillOrderingNode();
        scenario.RenewDuringPartition();
        scenario.StopAll();
    }

    /// <summary>The short variant, which does not wait for a renewal: a reload that adds a name triggers the second ACME order.</summary>
    public static void RunShort(ScenarioReporter reporter, LabSite site)
    {
        var scenario = new HttpsScenario(reporter, site, TimeSpan.FromDays(6));
        scenario.ObtainFirstCertificate();
        scenario.ReplaceUnderLoad("A domain name is added under client load", () =>
        {
            scenario.Configure($"{Name}, lab.test, shop.lab.test");
            foreach (var node in site.Nodes.Reverse())
                reporter.Require(WaitTimeout, $"{node.Name} reloads", () => node.Pbm("config", "reload").Status == 0);
        });
        scenario.StopAll();
    }

    // Configures long intervals, so that a node on a busy machine is not mistaken for a dead one.
    private void Configure(string names) => _site.Configure($$"""
        {{_ca.Config}}
        ha.vip-defaults { spread = connections, advert-interval = 1s }
        ha.backends.app.check { timeout = 10s, inter = 10s, rise = 1 }
        ha.frontends.www { mode = http, rules = ["redirect scheme https"] }
        ha.frontends.secure { bind = ["*:443"], mode = http, backend = app, tls.acme { names = [{{names}}], email = "ops@lab.test" } }
        """);

    private void ObtainFirstCertificate()
    {
        _reporter.Step("Three nodes start without a certificate");
        Configure($"{Name}, lab.test");
        StartAll();
        AwaitNewCertificate(_site.Nodes);
        _reporter.Check((_ca.Accounts, _ca.Certificates) == (1, 1), $"accounts: {_ca.Accounts}, certificates: {_ca.Certificates}");
        CheckOrders(max: 2);
        _reporter.Require(WaitTimeout, "every node shows the certificate as valid, with its next renewal", () => _site.Nodes.All(node =>
            node.ShowTable("certificate") is [var row] && row["state"] == "valid" && row["renews"].Length > 0));
        _reporter.Require(
            WaitTimeout, "the servers are up", () => _site.Nodes.All(node => node.ShowTable("lb").Any(row => row["state"] == "up")));
    }

    private void ReplaceUnderLoad(string step, Action cause)
    {
        _reporter.Step(step);
        var (requests, failures) = _client.Load([.. _site.Nodes.Select(node => node.Address)], () =>
        {
            cause();
            AwaitNewCertificate(_site.Nodes);
        });
        _reporter.Check(failures.Count == 0, $"{failures.Count} of {requests} requests failed {failures.FirstOrDefault()}".TrimEnd());
        _reporter.Check(_ca.Certificates == 2, $"certificates so far: {_ca.Certificates}");
        CheckOrders(max: 2);
    }

    private void KillOrderingNode()
    {
        _reporter.Step("The ordering node is killed in the middle of the next order");
        var (validations, begun) = (_ca.Validations, _site.Nodes.ToDictionary(node => node, OrdersBegun));
        _ca.HoldValidations();
        _reporter.Require(WaitTimeout, "the CA is validating", () => _ca.Validations > validations);
        var orderer = _site.Nodes.Single(node => OrdersBegun(node) > begun[node]);
        orderer.Kill();
        _ca.ReleaseValidations();
        AwaitNewCertificate([.. _site.Nodes.Except([orderer])]);
        Directory.Delete(Path.Combine(LabNetwork.StateFolder, $"{orderer.Name}.state", "acme"), recursive: true);
        orderer.Start();
        AwaitOneCluster();
        AwaitSameCertificate($"{orderer.Name} returns with an empty disk and fetches the certificate");
        CheckOrders(max: 2);

        static int OrdersBegun(LabNode node) => File.ReadLines(node.Log).Count(line => line.Contains("Ordering a certificate"));
    }

    private void RenewDuringPartition()
    {
        _reporter.Step("h1 is cut off from the cluster during the next renewal");
        LabNode[] alone = [_site.Nodes[0]], others = [.. _site.Nodes.Skip(1)];
        LabSite.BlockClusterPort(alone, others);
        AwaitNewCertificate(others);
        LabSite.UnblockClusterPort(alone);
        AwaitSameCertificate("h1 rejoins and serves the new certificate too");
        CheckOrders(max: 2);
    }

    private void StopAll()
    {
        _reporter.Step("All nodes are killed and start again");
        foreach (var node in _site.Nodes)
            node.Kill();
        StartAll();
        AwaitSameCertificate("every node serves the stored certificate");
        CheckOrders(max: 0);
    }

    private void StartAll()
    {
        foreach (var node in _site.Nodes)
            node.Start();
        AwaitOneCluster();
    }

    private void AwaitOneCluster() => _reporter.Require(WaitTimeout, "one cluster", () => LabSite.IsOneCluster(_site.Nodes));

    private void AwaitNewCertificate(IReadOnlyList<LabNode> nodes)
    {
        var previous = _serial;
        var names = string.Join(", ", nodes.Select(node => node.Name));
        _reporter.Require(
            WaitTimeout, $"{names} serve one new, valid certificate", () => ((_serial = FetchCommonSerial(nodes)) ?? previous) != previous);
    }

    private void AwaitSameCertificate(string description) =>
        _reporter.Require(WaitTimeout, description, () => FetchCommonSerial(_site.Nodes) == _serial);

    private string? FetchCommonSerial(IEnumerable<LabNode> nodes)
    {
        // Pause between attempts, because continuous handshakes would take CPU time from a node that is starting.
        Thread.Sleep(TimeSpan.FromMilliseconds(500));
        return nodes.Select(node => _client.FetchSerialNumber(node.Address)).Distinct().ToList() is [var only] ? only : null;
    }

    private void CheckOrders(int max)
    {
        var added = _ca.Orders - _orders;
        _orders += added;
        _reporter.Check(added <= max && _orders > 0, $"orders: {added}, at most {max}");
        _reporter.RecordMeasurement($"orders: {added}");
    }
}
