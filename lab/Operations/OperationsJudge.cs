using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Operations;

/// <summary>Compares both nodes' status and the webhook's messages with what the clients experience.</summary>
internal sealed class OperationsJudge(ScenarioReporter reporter, LabSite site, AlertInbox inbox, List<EntryClient> clients) : IDisposable
{
    private const int MaxLineLength = 200;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    private readonly IncidentComparison _incidents = new(clients);
    private Dictionary<EntryClient, int> _failuresBefore = [];
    private int _messagesBefore;
    private int _messagesShown;

    /// <summary>The messages since the step began.</summary>
    public IReadOnlyList<AlertInbox.Message> NewMessages => [.. inbox.Messages.Skip(_messagesBefore)];

    public void Step(string title)
    {
        reporter.Step(title);
        _failuresBefore = clients.ToDictionary(client => client, client => client.Failures);
        _messagesBefore = inbox.Messages.Count;
    }

    /// <summary>Waits until exactly these clients fail, and the status of both nodes and the messages say so.</summary>
    public void Settle(params string[] failing)
    {
        SettleStatus(failing);
        reporter.Await(Timeout, failing.Length > 0 ? "the latest message is critical" : "no critical message is open", () =>
            inbox.HasOpenOutage == failing.Length > 0);
        foreach (var message in inbox.Messages.Skip(_messagesShown))
        {
            reporter.Log($"message: {message.Title}");
            _messagesShown++;
        }
    }

    /// <summary>Like <see cref="Settle"/>, without the messages.</summary>
    public void SettleStatus(params string[] failing)
    {
        var attempts = clients.ToDictionary(client => client, client => client.Attempts);
        var failures = reporter.Failures.Count;
        reporter.Await(Timeout, $"{failing.Length} of {clients.Count} clients fail, and the status of both nodes agrees", () =>
            clients.TrueForAll(client => client.Attempts > attempts[client] + 1 && client.IsFailing == failing.Contains(client.Name))
            && site.Nodes.All(node => Agrees(node, failing)));
        if (reporter.Failures.Count > failures)
            LogDisagreement(failing);
    }

    /// <summary>Like <see cref="Settle"/>, after work that no client may notice and that must not alarm anybody.</summary>
    public void SettlePlannedWork()
    {
        Settle();
        CheckNoFailure();
        reporter.Check(!NewMessages.Any(message => message.IsCritical), "no message was critical");
    }

    public void CheckIncidents()
    {
        foreach (var line in OperationsPair.Command(site.Nodes[0], "incidents", "show").TrimEnd().Split('\n'))
            reporter.Log(line.Length > MaxLineLength ? line[..MaxLineLength] : line);
        foreach (var node in site.Nodes)
        {
            var differences = string.Concat(_incidents.FindDifferences(node).Take(5).Select(text => $"; but {text}"));
            reporter.Check(differences.Length == 0, $"the incidents of {node.Name} match the outages of the clients{differences}");
        }
    }

    public void CheckNoFailure()
    {
        var failed = clients.Where(client => client.Failures > _failuresBefore[client]).ToList();
        reporter.Check(failed.Count == 0, $"{failed.Count} clients failed{string.Concat(failed.Take(5).Select(Describe))}");
    }

    /// <summary>Returns the texts of a node's status rows that are not good.</summary>
    public static List<string> ReadFindings(LabNode node) =>
        [.. node.ShowTable("status").Where(row => row["level"] is "bad" or "warning").Select(row => row["text"])];

    public void Dispose() => clients.ForEach(client => client.Dispose());

    private static string Describe(EntryClient client) => $"; {client.Name}: {client.LastError}";

    private static bool Agrees(LabNode node, string[] failing)
    {
        var status = node.ShowTable("status");
        return status.Count > 0
            && status.Any(row => row["level"] == "bad") == failing.Length > 0
            && ListsAsServed(node, "site", failing)
            && ListsAsServed(node, "service", failing);
    }

    private static bool ListsAsServed(LabNode node, string table, string[] failing) =>
        node.ShowTable(table) is { Count: > 0 } rows && rows.All(row => bool.Parse(row["served"]) != failing.Contains(row[table]));

    private void LogDisagreement(string[] failing)
    {
        foreach (var client in clients.Where(client => client.IsFailing != failing.Contains(client.Name)).Take(5))
            reporter.Log($"client {client.Name}: {(client.IsFailing ? client.LastError : "works")}");
        foreach (var node in site.Nodes)
            ReadFindings(node).ForEach(finding => reporter.Log($"{node.Name}: {finding}"));
    }
}
