using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Operations;

/// <summary>Takes one pair with all kinds of entries through incidents and planned work. A client of each entry is the judge.</summary>
internal sealed class OperationsScenario : IDisposable
{
    public const int Nodes = 2;
    public const int Addresses = 1;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    /// <summary>After this time, a message that a step has caused would have arrived.</summary>
    private static readonly TimeSpan QuietTime = 2 * OperationsPair.AlertDelay;

    private readonly ScenarioReporter _reporter;
    private readonly LabSite _site;
    private readonly OperationsServers _servers;
    private readonly OperationsPair _pair;
    private readonly OperationsJudge _judge;

    private OperationsScenario(ScenarioReporter reporter, LabSite site)
    {
        _reporter = reporter;
        _site = site;
        reporter.Step("One machine starts with 34 sites, two services and two frontends, and invites another");
        _servers = new OperationsServers(site.Nodes);
        _pair = new OperationsPair(reporter, site, _servers);
        _pair.Start();
        _judge = new OperationsJudge(reporter, site, _servers.Inbox, _pair.StartClients());
        _judge.Settle();
    }

    public static void Run(ScenarioReporter reporter, LabSite site)
    {
        using var scenario = new OperationsScenario(reporter, site);
        scenario.FailRequests();
        scenario.Deploy();
        scenario.LoseSharedServer();
        scenario.LoseOtherServers();
        scenario.CrashStandby();
        scenario.DrainServer();
        scenario.EditAndRollBack();
        scenario.DrainPrimaryNode();
        scenario.CutOffDatabase();
        scenario.RestartNodes();
        scenario.Upgrade();
        scenario.RestartSwitch();
        scenario.ReviewIncidents();
    }

    /// <summary>One incident and one piece of planned work.</summary>
    public static void RunShort(ScenarioReporter reporter, LabSite site)
    {
        using var scenario = new OperationsScenario(reporter, site);
        scenario.FailRequests();
        scenario.DrainPrimaryNode();
        scenario.ReviewIncidents();
    }

    public void Dispose()
    {
        _judge.Dispose();
        _servers.Dispose();
    }

    private void FailRequests()
    {
        _judge.Step("The server of 30 sites responds with 500, and recovers");
        _servers.Shared.Status = 500;
        _judge.Settle(OperationsPair.SharedSites);
        CheckOneFinding(_servers.Shared.Endpoint);
        _servers.Shared.Status = 200;
        _judge.Settle();
        _reporter.Check(_judge.NewMessages is [{ IsCritical: true }, { Event: "recovery" }], "it caused one alert and one recovery");
    }

    private void Deploy()
    {
        _judge.Step("Three deployments restart that server");
        for (var i = 0; i < 3; i++)
        {
            _servers.Shared.Stop();
            Thread.Sleep(TimeSpan.FromSeconds(5));
            _servers.Shared.Start();
            _judge.SettleStatus();
        }

        Thread.Sleep(QuietTime);
        _judge.SettlePlannedWork();
    }

    private void LoseSharedServer()
    {
        _judge.Step("The fourth deployment does not come back; the operator drains the server and moves the VIP");
        _servers.Shared.Stop();
        _judge.Settle(OperationsPair.SharedSites);
        CheckOneFinding(_servers.Shared.Endpoint);
        var standby = _pair.Standby;
        var vip = standby.ShowTable("vip")[0]["name"];
        OperationsPair.Command(standby, "server", "drain", _servers.Shared.Endpoint);
        OperationsPair.Command(standby, "vip", "move", vip, standby.Name);
        Thread.Sleep(QuietTime);
        _judge.Settle(OperationsPair.SharedSites);
        _reporter.Check(_judge.NewMessages.All(message => message.Event != "recovery"), "no recovery was sent");

        _judge.Step("The server is repaired");
        _servers.Shared.Start();
        OperationsPair.Command(standby, "server", "undrain", _servers.Shared.Endpoint);
        OperationsPair.Command(standby, "vip", "release", vip);
        _judge.Settle();
    }

    private void LoseOtherServers()
    {
        _judge.Step("PHP-FPM and the frontends' server end while the webhook fails, and all return");
        _servers.Webhook.Status = 503;
        _servers.StopPhp();
        _servers.Plain.Stop();
        string[] failing = ["php.test", "plain", "forwarded"];
        _judge.SettleStatus(failing);
        _reporter.Check(
            _site.Nodes.All(node => OperationsJudge.ReadFindings(node).Exists(text => text.Contains(OperationsServers.Php))),
            "both nodes name the address of PHP-FPM");
        Thread.Sleep(OperationsPair.AlertDelay);
        _servers.Webhook.Status = 200;
        _judge.Settle(failing);
        _servers.StartPhp();
        _servers.Plain.Start();
        _judge.Settle();
    }

    private void CrashStandby()
    {
        var standby = _pair.Standby;
        _judge.Step($"{standby.Name}, the standby, crashes and starts again");
        standby.Kill();
        standby.Start();
        _pair.RequirePair();
        _reporter.Await(Timeout, "a message names it", () => _judge.NewMessages.Any(message => message.Title.Contains(standby.Name)));
        _judge.SettlePlannedWork();
    }

    private void DrainServer()
    {
        _judge.Step("A server of the sticky site is drained, restarted and undrained");
        var server = _servers.Sticky[0];
        OperationsPair.Command(_pair.Standby, "server", "drain", server.Endpoint, "--wait");
        server.Stop();
        _judge.SettleStatus();
        server.Start();
        OperationsPair.Command(_pair.Standby, "server", "undrain", server.Endpoint);
        _judge.SettlePlannedWork();
    }

    private void EditAndRollBack()
    {
        _judge.Step("An edit adds a site, and a rollback removes it");
        OperationsPair.Edit(_pair.Standby, $"ha.sites.\"new.test\".to = \"{_servers.Shared.Endpoint}\"");
        _reporter.Await(Timeout, "both nodes have the site", () => _site.Nodes.All(HasNewSite));
        OperationsPair.Command(_pair.Owner, "config", "rollback");
        _reporter.Await(Timeout, "neither node has the site", () => !_site.Nodes.Any(HasNewSite));
        _judge.SettlePlannedWork();

        static bool HasNewSite(LabNode node) => node.ShowTable("site").Any(row => row["site"] == "new.test");
    }

    private void DrainPrimaryNode()
    {
        var (primary, other) = (_site.Nodes[0], _site.Nodes[1]);
        _judge.Step($"{primary.Name}, which runs the database's primary, is drained");
        OperationsPair.Command(other, "node", "drain", primary.Name);
        _reporter.Await(Timeout, $"{other.Name} owns the VIP", () => IsOwner(other));
        _judge.SettleStatus();
        OperationsPair.Command(other, "node", "undrain", primary.Name);
        _judge.SettlePlannedWork();
    }

    private void CutOffDatabase()
    {
        var (owner, standby) = (_pair.Owner, _pair.Standby);
        _judge.Step($"{owner.Name}, the owner, can no longer reach the database");
        RunNft(owner, "add table ip lab; add chain ip lab exit { type filter hook output priority 0; }; "
            + $"add rule ip lab exit tcp dport {OperationsServers.RedisPort} drop");
        _reporter.Await(Timeout, $"the VIP moves to {standby.Name}", () => IsOwner(standby));
        _judge.Settle();
        _reporter.Check(_site.Nodes.All(node => OperationsJudge.ReadFindings(node).Count > 0), "both nodes warn");
        RunNft(owner, "delete table ip lab");
        _reporter.Await(Timeout, "the warning ends", () => _site.Nodes.All(node => OperationsJudge.ReadFindings(node).Count == 0));
    }

    private void RestartNodes()
    {
        _judge.Step("Each node is drained and restarted, while its database server runs on");
        foreach (var node in _site.Nodes)
        {
            OperationsPair.Command(node, "node", "drain", node.Name);
            _reporter.Await(Timeout, $"{node.Name} has given up the VIP", () => _site.Nodes.Except([node]).Any(IsOwner));
            _reporter.Check(node.Stop() == 0, $"{node.Name} stops cleanly");
            node.Start();
            _pair.RequirePair();
            OperationsPair.Command(node, "node", "undrain", node.Name);
            _judge.SettleStatus();
        }

        _judge.SettlePlannedWork();
    }

    private void Upgrade()
    {
        _judge.Step("Both nodes are upgraded in place");
        OperationsPair.Upgrade(_pair.Standby);
        _pair.RequirePair();
        _judge.SettlePlannedWork();
    }

    private void RestartSwitch()
    {
        _judge.Step("The switch restarts under long database sessions");
        var owner = _pair.Owner;
        using var sessions = new DatabaseSessions(_pair.Vip, OperationsPair.DatabasePort);
        _reporter.Check(sessions.CountWorking() == DatabaseSessions.Count, $"{DatabaseSessions.Count} sessions work");
        // The owner's port returns last, so that the other node has the VIP afterwards.
        string[] hosts = [LabSite.Client, LabSite.Watcher, _pair.Standby.Name, owner.Name];
        Array.ForEach(hosts, host => LabNetwork.SetCable(host, plugged: false));
        Thread.Sleep(TimeSpan.FromSeconds(12));
        Array.ForEach(hosts[..^1], host => LabNetwork.SetCable(host, plugged: true));
        Thread.Sleep(TimeSpan.FromSeconds(5));
        LabNetwork.SetCable(owner.Name, plugged: true);
        _pair.RequirePair();
        Thread.Sleep(2 * OperationsPair.DrainTimeout);
        _judge.Settle();
        var working = sessions.CountWorking();
        _reporter.Check(working == DatabaseSessions.Count, $"{working} of those sessions work after twice the drain-timeout");
    }

    private void ReviewIncidents()
    {
        _judge.Step("A colleague asks what has happened");
        _judge.CheckIncidents();
    }

    private void CheckOneFinding(string server) => _reporter.Check(
        _site.Nodes.All(node => OperationsJudge.ReadFindings(node).Count(text => text.Contains(server)) == 1),
        $"on each node, one finding names {server}");

    private bool IsOwner(LabNode node) => _site.ReadHolders().GetValueOrDefault(_pair.Vip) == node.Name;

    private static void RunNft(LabNode node, string script) =>
        Shell.Run("ip", "netns", "exec", LabNetwork.NamespaceOf(node.Name), "nft", script);
}
