using HaActors.Actors.Alerts;
using HaActors.Host.Alerts;
using HaActors.Host.State;
using HaActors.Net.Model.Alerts;
using HaActors.Net.Status;
using HaActors.Tests.Fakes;
using Microsoft.Extensions.Logging.Abstractions;

namespace HaActors.Host.Tests.Alerts;

/// <summary>The alerts of several nodes in virtual time, with the default delay of 30 s. Their tables are replicated and stored.</summary>
internal sealed class AlertCluster
{
    public const int StepSeconds = 3;

    private readonly Dictionary<string, byte[]> _files = [];

    public AlertCluster(params string[] nodes)
    {
        foreach (var node in nodes)
            Start(node);
    }

    public ManualClock Clock { get; } = new() { Start = DateTimeOffset.UnixEpoch.AddYears(56) };

    public SortedDictionary<string, Node> Running { get; } = [];

    public AlertSettings Settings { get; set; } = new();

    public List<string> Targets { get; } = ["webhook"];

    /// <summary>The settings of some <see cref="Targets"/>. The others get all alerts.</summary>
    public Dictionary<string, AlertTarget> Configured { get; } = [];

    /// <summary>Whether a target accepts a message.</summary>
    public Func<string, Alert, bool> Accepts { get; set; } = (_, _) => true;

    public List<(string Target, Alert Alert)> Delivered { get; } = [];

    /// <summary>The node that is separated from the others, or null.</summary>
    public string? Separated { get; private set; }

    public void Start(string name)
    {
        var table = new AlertTable(Clock);
        var problems = new NodeProblems(Clock);
        if (_files.TryGetValue(name, out var file))
            table.Merge(new AlertFormat().Decode(file));
        table.Changed += entries => PeersOf(name).ForEach(peer => Running[peer].Table.Merge(entries));
        Running[name] = new Node(new AlertSender(name, table, problems, Clock, NullLogger.Instance), table, problems);
        SendFullCopies();
    }

    public void Stop(string name)
    {
        _files[name] = new AlertFormat().Encode([.. Running[name].Table.Read().Values]);
        Running.Remove(name);
    }

    public void Separate(string? node)
    {
        Separated = node;
        SendFullCopies();
    }

    /// <summary>The running nodes that a node reaches, including itself.</summary>
    public List<string> PeersOf(string node) => [.. Running.Keys.Where(peer => peer == node || (peer != Separated && node != Separated))];

    /// <summary>Adds a target, or replaces its filter.</summary>
    public void AddTarget(string name, AlertFilter filter)
    {
        if (!Targets.Contains(name))
            Targets.Add(name);
        Configured[name] = CreateTarget(name) with { Filter = filter };
    }

    public List<AlertTarget> ListTargets() => Targets.ConvertAll(name =>
        Configured.TryGetValue(name, out var target) ? target with { Send = CreateTarget(name).Send } : CreateTarget(name));

    public void Step(Func<string, AlertView> viewOf)
    {
        Clock.Advance(TimeSpan.FromSeconds(StepSeconds));
        var targets = ListTargets();
        foreach (var (name, node) in Running.Reverse())
            node.Sender.Poll(viewOf(name), Settings, targets);
    }

    private AlertTarget CreateTarget(string name) => new(name, (alert, _) => Receive(name, alert));

    private Task Receive(string target, Alert alert)
    {
        if (!Accepts(target, alert))
            return Task.FromException(new IOException("refused"));
        Delivered.Add((target, alert));
        return Task.CompletedTask;
    }

    private void SendFullCopies()
    {
        foreach (var (name, node) in Running)
            PeersOf(name).ForEach(peer => Running[peer].Table.Merge(node.Table.Read().Values));
    }

    public sealed record Node(AlertSender Sender, AlertTable Table, NodeProblems Problems);
}
