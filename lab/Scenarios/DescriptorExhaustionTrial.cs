using System.Diagnostics;
using System.Globalization;
using HaActors.Lab.Measure;
using HaActors.Lab.Network;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Scenarios;

/// <summary>
/// Connects more idle clients than a node has file descriptors. The node must keep its address and serve clients afterwards. Requires a lab
/// created with <see cref="Hosts"/>.
/// </summary>
/// <param name="programs">The folder that contains haactors and pbm.</param>
/// <param name="descriptors">The node's file descriptor limit.</param>
public sealed class DescriptorExhaustionTrial(string programs, int descriptors)
{
    private const string Node = "a";
    private const string Client = "c";
    private const string NodeAddress = "10.77.0.11";
    private const string ClientAddress = "10.77.0.3";
    private const string Vip = "10.77.0.101";
    private const int Port = 80;
    private const int ServerPort = 8081;

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);

    /// <summary>The lab hosts that this trial needs, with their addresses.</summary>
    public static IReadOnlyDictionary<string, string> Hosts { get; } =
        new Dictionary<string, string> { [Node] = $"{NodeAddress}/24", [Client] = $"{ClientAddress}/24" };

    /// <param name="duration">How long the idle clients stay connected.</param>
    /// <returns>How long the first client that connected after the idle clients waited for its response.</returns>
    /// <exception cref="LabException">The trial failed.</exception>
    public TimeSpan Run(int clients, TimeSpan duration)
    {
        using var server = PageServer.Start(Client, ServerPort);
        var node = new LabNode(Node, NodeAddress, programs);
        using var cluster = new LabCluster(node);
        cluster.Configure($$"""
            ha {
              cluster { name = lab, seeds = {{cluster.Seeds}} }
              vips { web { id = 51, addresses = ["{{Vip}}/24"] } }
              frontends { www { bind = ["*:{{Port}}"], backend = app } }
              backends { app { check { type = tcp, inter = 200ms }, servers { s1.address = "{{ClientAddress}}:{{ServerPort}}" } } }
            }

            """);
        var hardLimit = descriptors.ToString(CultureInfo.InvariantCulture);
        // Start with a lower soft descriptor limit, which the node must raise to the hard limit.
        node.Start("prlimit", $"--nofile={descriptors / 2}:{hardLimit}");
        Await(() => Fetch() is not null, "the node serves its address");

        var since = node.ShowTable("vip").Single()["since"];
        using (IdleClients.Start(Client, Vip, Port, clients))
        {
            Await(
                () =>
                    !node.IsRunning
                    || File.ReadAllText(node.Log).Contains($"limited to {hardLimit} file descriptors", StringComparison.Ordinal),
                "the log reports waiting clients");
            Thread.Sleep(duration);
            if (!node.IsRunning || node.ShowTable("vip").SingleOrDefault() is not { } vip || vip["state"] != "master"
                || vip["since"] != since)
            {
                throw new LabException($"the node did not keep its address; its log: {node.Log}");
            }
            if (node.ShowTable("lb").Single()["state"] != "up")
                throw new LabException($"the node could not check its server any more; its log: {node.Log}");
        }

        var left = Stopwatch.GetTimestamp();
        Await(() => Fetch() is not null, "a client is served again");
        var waited = Stopwatch.GetElapsedTime(left);
        return node.Stop() == 0 ? waited : throw new LabException($"the node did not exit cleanly; its log: {node.Log}");
    }

    private static string? Fetch() => ConnectProbe.Fetch(Client, Vip, Port);

    private static void Await(Func<bool> condition, string what)
    {
        if (!Poll.TryUntil(condition, WaitTimeout))
            throw new LabException($"not within {WaitTimeout.TotalSeconds:0} s: {what}");
    }
}
