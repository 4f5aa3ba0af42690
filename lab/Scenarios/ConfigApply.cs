using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Scenarios;

/// <summary>
/// Tests <c>pbm config apply</c> on three nodes with valid changes, invalid changes, and a crash of the node that coordinates the rollout.
/// </summary>
internal sealed class ConfigApply(ScenarioReporter reporter, LabSite site)
{
    public const int Nodes = 3;
    public const int Addresses = 3;

    private const int Connections = 20;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(90);

    /// <summary>The progress lines of a rollout, in order.</summary>
    private static readonly string[] Steps =
        ["Validating", "Address moves", "h1: activated", "h2: activated", "h3: activated", "Committing"];

    private int _weight = 10;
    private (string Lines, string Pem)? _tls;

    private static string CertificateFile => Path.Combine(LabNetwork.StateFolder, "lab.pem");

    private LabNode Coordinator => site.Nodes[0];

    public static void Run(ScenarioReporter reporter, LabSite site) => new ConfigApply(reporter, site).Run(Steps);

    /// <summary>Runs the short variant, which kills the coordinating node at only one step of the rollout.</summary>
    public static void RunShort(ScenarioReporter reporter, LabSite site) => new ConfigApply(reporter, site).Run(["h2: activated"]);

    private void Run(string[] killSteps)
    {
        LabSite.AppendSharedConfig("ha.admin.apply { enabled = on, watch = 1s }");
        foreach (var node in site.Nodes)
            node.UseStateFolder();
        Start(site.Nodes);
        ApplyUnderTraffic();
        PreviewMove();
        RollBackDeadBackend();
        foreach (var step in killSteps)
            KillCoordinatorAt(step);
        ReloadAll();
    }

    private void ApplyUnderTraffic()
    {
        reporter.Step("A good change, with a new frontend and its certificate, under traffic");
        var load = LabSite.StartLoad(site.Addresses, Connections, lifetime: null);
        reporter.Await(Timeout, $"{Connections} connections are open", () => load.Opened >= Connections);
        var file = WriteChange(AddTls());
        reporter.Check(Coordinator.Pbm("config", "apply", "-file", file).Status == 1, "the TCP port refuses the command");
        ExpectCommandResult(0, "Applied cluster revision 1", Coordinator, "apply", Path.GetRelativePath(".", file));
        RequireWeight(site.Nodes, _weight);

        reporter.Step("A change that h3 cannot run, because its web server already listens on the port");
        var taken = $"{site.Nodes[2].Address}:{ClusterConfig.FirstServerPort}";
        ExpectCommandResult(
            1, "h3: ", Coordinator, "apply", "-file", WriteChange($"ha.frontends.clash {{ bind = [\"{taken}\"], backend = app }}"));
        RequireWeight(site.Nodes, --_weight);
        var result = load.Stop();
        var summary = $"{result.Errors.Count} of {result.Exchanges + result.ShortConnections} requests failed";
        reporter.Check(result.Errors.Count == 0, string.Join("\n", result.Errors.Take(10).Prepend(summary)));
    }

    private void PreviewMove()
    {
        reporter.Step("A dry run predicts the owner of a new address");
        var file = WriteChange($"{AddTls()}\nha.vips.v9 {{ id = 99, addresses = [\"10.77.0.109/24\"], eligible = [h3] }}");
        ExpectCommandResult(0, "v9: (new) -> h3", Coordinator, "apply", "-file", file, "-dry-run", "yes");
        RequireWeight(site.Nodes, --_weight);
    }

    private void RollBackDeadBackend()
    {
        reporter.Step("A change that kills the backend");
        var file = WriteChange($"{AddTls()}\nha.backends.app.check.port = 1");
        ExpectCommandResult(1, "Rolled back to cluster revision 1", Coordinator, "apply", "-file", file);
        RequireWeight(site.Nodes, --_weight);
        RequireService(site.Nodes);
    }

    private void KillCoordinatorAt(string step)
    {
        reporter.Step($"The coordinator is killed at \"{step}\"");
        var (output, survivors) = (Path.Combine(LabNetwork.StateFolder, $"apply-{_weight}.log"), site.Nodes.Skip(1).ToList());
        using (Shell.Start(output, "ip", Coordinator.BuildPbmArguments("config", "apply", "-file", WriteChange(AddTls()))))
        {
            reporter.Require(Timeout, "the step is reached", () => File.Exists(output) && File.ReadAllText(output).Contains(step));
            Coordinator.Kill();
        }

        // A dry run succeeds only after the interrupted rollout has released its reservation on every node.
        var file = WriteChange(AddTls());
        RequireService(survivors);
        reporter.Require(Timeout, "the rollout has ended", () =>
        {
            Thread.Sleep(TimeSpan.FromSeconds(2));
            return Config(survivors[0], "diff", "-file", file).Status == 0;
        });
        reporter.Require(Timeout, "the survivors run one revision", () =>
            survivors.Select(node => (ReadWeight(node), Config(node, "history").Text)).Distinct().Count() == 1);

        ExpectCommandResult(0, "Applied cluster revision", survivors[0], "apply", "-file", file, "-watch", "no");
        // Delete the certificate file, so that the restarted node has to get the certificate from its peers.
        File.Delete(CertificateFile);
        Coordinator.Start();
        string? first = null;
        reporter.Require(Timeout, "h1 is back", () => (first = ReadWeight(Coordinator)) is not null);
        reporter.Check(first == $"{_weight}", "h1 starts with the revision that it missed");
        RequireService(site.Nodes);
    }

    private void ReloadAll()
    {
        reporter.Step("Back to the nodes' own files, then a reload of all nodes");
        ExpectCommandResult(0, "Applied cluster revision", Coordinator, "rollback", "-to", "0", "-watch", "no");
        LabSite.AppendSharedConfig($"ha.backends.app.servers.s1a.weight = {++_weight}");
        ExpectCommandResult(0, "Reloaded h1, h2, h3", Coordinator, "reload", "-node", "all");
        RequireWeight(site.Nodes, _weight);
    }

    private void Start(IReadOnlyList<LabNode> nodes)
    {
        reporter.Step("Three nodes start");
        foreach (var node in nodes)
            node.Start();
        RequireService(nodes);
    }

    private void RequireService(IReadOnlyList<LabNode> nodes) => reporter.Require(Timeout, $"{nodes.Count} nodes serve all addresses", () =>
        LabSite.IsOneCluster(nodes) && site.ReadHolders().Count == Addresses
        && nodes.All(node => node.ShowTable("lb") is { Count: > 0 } servers && servers.All(server => server["state"] == "up"))
        && site.Addresses.All(address => LabSite.Fetch(address) is not null));

    private void RequireWeight(IReadOnlyList<LabNode> nodes, int weight) =>
        reporter.Require(
            Timeout, $"all nodes run the change with weight {weight}", () => nodes.All(node => ReadWeight(node) == $"{weight}"));

    /// <summary>
    /// Writes a changed configuration. Each change sets a different server weight, so the weight shows which configuration a node is
    /// running.
    /// </summary>
    private string WriteChange(string lines)
    {
        var file = Path.Combine(LabNetwork.StateFolder, "change.conf");
        File.WriteAllText(file, $"include \"cluster.conf\"\nha.backends.app.servers.s1a.weight = {++_weight}\n{lines}\n");
        return file;
    }

    // Always the same certificate, because the nodes would publish a new one as a revision of its own.
    private string AddTls()
    {
        var (lines, pem) = _tls ??= (LabSite.AddTls(), File.ReadAllText(CertificateFile));
        if (!File.Exists(CertificateFile))
            File.WriteAllText(CertificateFile, pem);
        return lines;
    }

    private void ExpectCommandResult(int status, string text, LabNode node, params string[] command)
    {
        var result = Config(node, command);
        if (result.Status != status || !result.Text.Contains(text, StringComparison.Ordinal))
            throw new LabException($"config {command[0]}: expected status {status} and \"{text}\", got {result.Status}:\n{result.Text}");
        foreach (var line in result.Text.Split('\n', StringSplitOptions.RemoveEmptyEntries))
            reporter.Log(line);
    }

    private static string? ReadWeight(LabNode node) => node.ShowTable("lb").FirstOrDefault(row => row["server"] == "s1a")?["weight"];

    private static (int Status, string Text) Config(LabNode node, params string[] command)
    {
        var (status, output, error) = Shell.Try("ip", node.BuildPbmArguments(["config", .. command]));
        return (status, output + error);
    }
}
