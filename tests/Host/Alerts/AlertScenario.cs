using HaActors.Actors.Alerts;
using HaActors.Actors.Findings;
using HaActors.Actors.Model.Alerts;
using HaActors.Host.Alerts;
using HaActors.Net.Status;

namespace HaActors.Host.Tests.Alerts;

/// <summary>The base of the tests that give the nodes h1 and h2 their findings.</summary>
public abstract class AlertScenario
{
    private protected static readonly Finding Server = new(StatusLevel.Warning, "server a:80", "", "a is down")
    {
        Timing = AlertTiming.Strict,
    };

    private protected static readonly Finding Node = new(StatusLevel.Warning, "node h3", "", "h3 is down");

    private protected static readonly Finding Outage = Failing("shop");

    private protected AlertCluster Cluster { get; } = new("h1", "h2");

    private protected AlertTable Table => Cluster.Running.Values.Last().Table;

    /// <summary>What the status says about a cause that has gone.</summary>
    private protected Outcome Evidence { get; set; } = Outcome.Recovered;

    private protected Func<string, AlertView, AlertView> Adjust { get; set; } = (_, view) => view;

    private protected IEnumerable<string> Sent => Cluster.Delivered.Select(each => $"{each.Alert.Node} {each.Alert.Title}");

    private protected Alert Last => Cluster.Delivered[^1].Alert;

    private protected static Finding Failing(params string[] sites) =>
        Server with { Level = StatusLevel.Bad, Effects = [new Effect("", Impact.Unavailable, [.. sites])] };

    private protected void AddNotice(string node, string text) =>
        Cluster.Running[node].Table.AddNotice(new($"notice {node}", AlertState.Unsent, node, IsBad: false, text, "") { Nodes = [node] });

    private protected void Run(int seconds, params Finding[] causes)
    {
        for (; seconds > 0; seconds -= AlertCluster.StepSeconds)
            Cluster.Step(node => Adjust(node, new AlertView(causes, Cluster.PeersOf(node), (_, _, _, _) => Evidence)));
    }
}
