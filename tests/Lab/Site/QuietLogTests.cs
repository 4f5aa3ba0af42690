using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Tests.Site;

/// <summary>A log line at warning level or above must always require action from an operator.</summary>
[RunsInPairs]
public sealed class QuietLogTests
{
    // A busy test machine can cause this warning in any process.
    private const string LateWakeupText = "The redundancy thread woke";

    [Fact]
    public void Routine_cluster_operations_log_no_warning()
    {
        using var site = new SiteUnderTest(nodes: 3, addresses: 3);
        // A busy test machine can stall any process for seconds.
        site.Lab.Configure("ha.cluster.acceptable-pause = 10s");
        var (restarted, target) = site.StartAndPickPair();
        site.Move(target);
        RunCommand(target, "vip", "release", "-vip", "v1");
        RunCommand(target, "node", "drain", "-node", restarted.Name, "-wait", "yes", "-timeout", "50s");
        Assert.Equal(0, restarted.Stop());
        restarted.Start();
        site.Await("one cluster", () => LabSite.IsOneCluster([.. site.Lab.Nodes]));
        RunCommand(target, "node", "undrain", "-node", restarted.Name);
        site.Await("one even cluster", () => site.Lab.IsBalanced([.. site.Lab.Nodes]));
        foreach (var node in site.Lab.Nodes)
            Assert.Equal(0, node.Stop());

        var warnings = string.Join(
            '\n',
            site.Lab.Nodes.SelectMany(node => File.ReadLines(node.Log).Where(IsWarningOrError).Select(line => $"{node.Name}: {line}")));
        Assert.True(warnings.Length == 0, warnings);
    }

    private static bool IsWarningOrError(string line) =>
        (line.Contains("Z WARNING ", StringComparison.Ordinal) || line.Contains("Z ERROR ", StringComparison.Ordinal))
            && !line.Contains(LateWakeupText, StringComparison.Ordinal);

    private static void RunCommand(LabNode target, params string[] command)
    {
        var (status, output, error) = target.Pbm(command);
        Assert.True(status == 0, $"{string.Join(' ', command)}: {output} {error}");
    }
}
