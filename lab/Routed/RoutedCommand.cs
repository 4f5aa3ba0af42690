using System.CommandLine;
using HaActors.Lab.Measure;
using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Routed;

/// <summary>The command line of a scenario that runs on a <see cref="RoutedSite"/>.</summary>
internal sealed class RoutedCommand(string name, string description, int nodes, Action<ScenarioReporter, RoutedSite, bool> scenario)
    : Command(name, description)
{
    public static RoutedCommand Hoster => new("hoster", "a provider's API routes the address", nodes: 3, HosterScenario.Run);

    public static RoutedCommand Bgp => new("bgp", "BIRD announces the address, with BFD", nodes: 2, BgpScenario.Run);

    public int Run(ScenarioReporter reporter, string artifacts)
    {
        LabNetwork.EnsureRoot();
        LabNetwork.EnsureNoLabExists();
        using var cleanup = new InterruptCleanup();
        try
        {
            using var site = new RoutedSite(Path.Combine(artifacts, "bin"), nodes);
            RunScenario(reporter, site, isShort: false);
            var share = CpuSchedulingStats.Read(site.Nodes.SelectMany(node => LabNetwork.ListProcesses(node.Name)));
            return reporter.PrintSummary(share, ScenarioLog.Save(artifacts, Name, site.Nodes)) ? 0 : 1;
        }
        finally
        {
            LabNetwork.Remove();
        }
    }

    /// <returns>The last lines of the nodes' logs and the failed checks; empty if all checks passed.</returns>
    public string RunScenario(ScenarioReporter reporter, RoutedSite site, bool isShort)
    {
        try
        {
            scenario(reporter, site, isShort);
        }
        catch (LabException e)
        {
            reporter.Check(false, e.Message);
        }

        var logs = site.Nodes.Where(node => File.Exists(node.Log))
            .SelectMany(node => File.ReadLines(node.Log).TakeLast(60), (node, line) => $"{node.Name}: {line}");
        return reporter.Failures.Count == 0 ? "" : string.Join('\n', logs.Concat(reporter.Failures));
    }
}
