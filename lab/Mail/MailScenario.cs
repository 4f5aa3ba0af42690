using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Mail;

/// <summary>Runs the configuration of docs/servers/mail.md with Postfix and Dovecot on three machines, then four.</summary>
internal sealed class MailScenario(ScenarioReporter reporter, LabSite site) : IDisposable
{
    public const int Nodes = 4;
    public const int Addresses = 3;

    private const int MessagesPerStep = 5;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    private readonly Dictionary<string, MailServer> _servers =
        site.Nodes.ToDictionary(node => node.Name, node => new MailServer(node.Name));

    private readonly MailRing _ring = new(reporter);
    private readonly List<MailSender> _senders = [];
    private readonly List<IdleSession> _sessions = [];
    private readonly HashSet<Submission> _knownFailures = [];
    private IReadOnlyDictionary<string, string> _owners = new Dictionary<string, string>();
    private int _notifications;

    public static void Run(ScenarioReporter reporter, LabSite site)
    {
        using var scenario = new MailScenario(reporter, site);
        LabSite.ShortenDownAfter();
        scenario.Start();
        scenario.StopServices(site.Nodes[1].Name);
        scenario.LoseHost();
        scenario.AddMachine(site.Nodes[^1]);
        scenario.Drain(site.Nodes[1]);
        scenario.CountMessages();
    }

    public void Dispose()
    {
        _senders.ForEach(sender => sender.Dispose());
        _sessions.ForEach(session => session.Dispose());
    }

    private void Start()
    {
        reporter.Step("Three machines start Postfix, Dovecot and a node");
        foreach (var node in site.Nodes.SkipLast(1))
        {
            _servers[node.Name].Start();
            _ring.Add(node);
        }

        RequireHealthyCluster();
        MeasureCheckLogs();
        _senders.AddRange(site.Addresses.SelectMany(address => new MailSender[] { new(address, 25), new(address, 587) }));
        CheckSenders();
        CheckSessions();
    }

    private void MeasureCheckLogs()
    {
        var interval = TimeSpan.FromSeconds(7);
        // Lets the first probes of the other machines end.
        Thread.Sleep(interval);
        var before = _ring.Members.Average(node => _servers[node.Name].CountLogLines());
        Thread.Sleep(3 * interval);
        var lines = _ring.Members.Average(node => _servers[node.Name].CountLogLines()) - before;
        reporter.RecordMeasurement($"checks write {lines / (3 * interval).TotalDays:0} log lines a day on each machine");
    }

    private void StopServices(string host)
    {
        reporter.Step($"Postfix stops on {host}");
        _servers[host].StopPostfix();
        CheckSenders(failed: host);
        CheckSessions();

        reporter.Step($"Dovecot stops on {host}, then both services return");
        _servers[host].StopDovecot();
        CheckSessions(mustEnd: session => session.Server == host);
        _servers[host].Start();
        RequireHealthyCluster();
        CheckSenders();
    }

    private void LoseHost()
    {
        // Since Dovecot stopped, one machine also has a session that runs through another node.
        var node = site.GetNode(_sessions.First(session => session.Server != session.Node).Server);
        reporter.Step($"{node.Name} loses power");
        LabNetwork.SetCable(node.Name, plugged: false);
        foreach (var process in LabNetwork.ListProcesses(node.Name))
            LabNative.Signal(process, LabNative.SigKill);
        var hostNamespace = LabNetwork.NamespaceOf(node.Name);
        foreach (var address in site.VipsOn(node))
            Shell.Try("ip", "-n", hostNamespace, "addr", "flush", "to", address);
        CheckSessions(mustEnd: session => session.Server == node.Name || session.Node == node.Name);
        CheckSenders(failed: node.Name);

        reporter.Step($"{node.Name} returns");
        LabNetwork.SetCable(node.Name, plugged: true);
        _servers[node.Name].Start();
        node.Start();
        RequireHealthyCluster();
        CheckSenders();
        CheckSessions();
    }

    private void AddMachine(LabNode node)
    {
        reporter.Step($"{node.Name} joins, and starts Postfix and Dovecot afterwards");
        _ring.Add(node);
        reporter.Require(Timeout, "its servers are listed as down", () => CountServers(site.Nodes[0], "down") == MailRing.Services);
        _servers[node.Name].Start();
        RequireHealthyCluster();
        CheckSenders();
        CheckSessions();
    }

    private void Drain(LabNode node)
    {
        reporter.Step($"{node.Name} is drained, and its servers with it");
        Shell.Run("ip", node.BuildPbmArguments("node", "drain", node.Name));
        reporter.Require(Timeout, "the others hold all addresses", () => site.IsBalanced([.. site.Nodes.Except([node])]));
        CheckSenders();
        reporter.Check(_senders.TrueForAll(sender => sender.Submissions.Last().Server != node.Name), "it gets no new messages");
        var drained = site.Nodes[0].ShowTable("lb").Where(row => row["admin"] == "drain").Select(row => row["address"].Split(':')[0]);
        reporter.Check(drained.SequenceEqual(Enumerable.Repeat(node.Address, MailRing.Services)), "only its servers are drained");
        reporter.Check(_senders.Exists(sender => sender.Submissions.Last().Server == site.Nodes[^1].Name), "the new machine accepts mail");
        CheckSessions();
    }

    private void CountMessages()
    {
        reporter.Step("The mailbox is compared with the acknowledgements");
        _senders.ForEach(sender => sender.Dispose());
        var sent = _senders.SelectMany(sender => sender.Submissions).ToList();
        var acknowledged = sent.Where(each => each.Error is null).Select(each => $"Subject: {each.Subject}").ToList();
        reporter.Await(Timeout, $"all {acknowledged.Count} acknowledged messages are in it", () => CountMissing() == 0);
        reporter.RecordMeasurement($"{sent.Count} sent, {acknowledged.Count} acknowledged, {CountMissing()} of those lost");

        int CountMissing() =>
            acknowledged.Except(Directory.GetFiles($"{MailServer.Mailboxes}/{MailSender.User}/new").SelectMany(File.ReadLines)).Count();
    }

    private static int CountServers(LabNode node, string state) => node.ShowTable("lb").Count(row => row["state"] == state);

    private static bool HasMailByPop3(string address)
    {
        var count = 0;
        NamespaceThread.Start(LabSite.Client, () =>
        {
            using var connection = new MailConnection();
            connection.Connect(address, 110);
            connection.Expect("+OK");
            connection.Send($"USER {IdleSession.User}", "+OK");
            connection.Send("PASS secret", "+OK");
            count = int.Parse(connection.Send("STAT", "+OK").Split(' ')[1]);
        }).Join();
        return count > 0;
    }

    private void RequireHealthyCluster()
    {
        reporter.Require(2 * Timeout, "the addresses are spread, and each node finds the servers of all machines up", () =>
            LabSite.IsOneCluster(_ring.Members)
            && _ring.Members.TrueForAll(node => CountServers(node, "up") == MailRing.Services * _ring.Members.Count)
            && site.IsBalanced(_ring.Members));
        _owners = site.ReadHolders();
    }

    /// <param name="failed">A sender that was using this machine may lose one connection.</param>
    private void CheckSenders(string? failed = null)
    {
        var before = _senders.ToDictionary(sender => sender, sender => sender.Submissions.Count);
        reporter.Await(Timeout, "all addresses accept messages on ports 25 and 587", () =>
            _senders.TrueForAll(sender => sender.Submissions.Skip(before[sender]).Count(each => each.Error is null) >= MessagesPerStep));
        var unexpected = 0;
        foreach (var sender in _senders)
        {
            var failures = sender.Submissions.Where(each => each.Error is not null && _knownFailures.Add(each)).ToList();
            failures.ForEach(failure => reporter.Log($"not acknowledged: {failure.Subject}: {failure.Error}"));
            unexpected += failures.Skip(_owners[sender.Address] == failed ? 1 : 0).Count();
        }

        reporter.Check(unexpected == 0, $"{unexpected} SMTP sessions failed{(failed is null ? "" : $", except those open on {failed}")}");
    }

    /// <summary>Clients whose session has ended log in again. A new message then proves that each session works.</summary>
    private void CheckSessions(Predicate<IdleSession>? mustEnd = null)
    {
        if (mustEnd is not null)
        {
            var affected = _sessions.FindAll(mustEnd);
            var took = reporter.Await(Timeout, $"its IDLE sessions end: {affected.Count} of {_sessions.Count}", () =>
                affected.Count > 0 && affected.TrueForAll(session => session.HasEnded));
            reporter.RecordMeasurement($"its IDLE sessions ended within {took.TotalSeconds:0.0} s");
            affected.ForEach(session => session.Dispose());
            _sessions.RemoveAll(mustEnd);
        }

        var kept = _sessions.Count;
        foreach (var address in site.Addresses.Except(_sessions.ConvertAll(session => session.Address)))
            _sessions.Add(new IdleSession(address, site.ReadHolders().GetValueOrDefault(address, "")));
        _notifications++;
        NamespaceThread.Start(LabSite.Client, () => MailSender.Send(site.Addresses[0], 587, IdleSession.User, "news")).Join();
        reporter.Await(Timeout, $"{kept} earlier and {_sessions.Count - kept} new IDLE sessions are notified of a message", () =>
            _sessions.TrueForAll(session => !session.HasEnded && session.Messages >= _notifications));
        reporter.Check(site.Addresses.All(HasMailByPop3), "all addresses serve the mailbox by POP3");
    }
}
