using System.CommandLine;
using HaActors.Lab.Measure;
using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Loopback;

/// <summary>The command line of the loopback scenario. lab/run.sh owns its folder, and cleans up after a signal.</summary>
internal sealed class LoopbackCommand : Command
{
    private readonly Option<bool> _keep = new("--keep") { Description = "leave the lab running" };
    private readonly Option<DirectoryInfo> _folder = new("--folder") { Description = "an empty, private folder", Required = true };
    private readonly Option<string> _reason = new("--reason")
    {
        Description = "why no VIPs are shown",
        DefaultValueFactory = _ => "this scenario uses no network namespaces",
    };

    public LoopbackCommand() : base("loopback", "a cluster on loopback ports, without VIPs")
    {
        Add(_keep);
        Add(_folder.AcceptExistingOnly());
        Add(_reason);
    }

    public int Run(ParseResult parsed, ScenarioReporter reporter, string artifacts)
    {
        var folder = parsed.GetRequiredValue(_folder).FullName;
        using var site = new LoopbackSite(Path.Combine(artifacts, "bin"), folder) { IsKept = parsed.GetValue(_keep) };
        try
        {
            new LoopbackScenario(reporter, site).Run();
        }
        catch (LabException e)
        {
            reporter.Check(false, e.Message);
        }

        if (site.IsKept)
            PrintGuide(site.Nodes[0]);
        var passed = reporter.PrintSummary(
            CpuSchedulingStats.Read(site.Nodes.Select(node => node.Process.Id).OfType<int>()),
            ScenarioLog.Save(artifacts, Name, site.Nodes.Select(node => (node.Name, node.Process.Log))));
        Console.WriteLine($"""

            VIPs and their failover were not shown, because {parsed.GetValue(_reason)}.
            To see them, run ./ha lab as root on a Linux machine or in a privileged container.
            """);
        return passed ? 0 : 1;
    }

    private static void PrintGuide(LoopbackNode node) => Console.WriteLine($"""

        The lab is still running, with its live page at http://127.0.0.1:{node.PagesPort}/. To look around:
          artifacts/bin/haactors {node.Socket} server show
          curl http://127.0.0.1:{node.ServicePort}/
          tail -f {node.Process.Log}
        ./ha lab down removes it.
        """);
}
