using HaActors.Config;
using HaActors.Host.Admin.Commands;
using HaActors.Host.Revisions;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Admin.Rollout.Sequences;

/// <summary>Freezes who is admitted after each command, and which value of a variable is in effect.</summary>
[Trait("Tier", "Full")]
public sealed class FileRecordTests : IDisposable
{
    private const string Variable = "HA_FILE_RECORD_WEIGHT";

    private static readonly int[] Seeds = [5, 9, 15, 34, 92];

    private static readonly (AccessUse Use, string Steps)[] Examples =
    [
        (AccessUse.Allowed, "h1 reload 3, h1 rollback, h1 reload, h1 reload 1, h1 publish"),
        (AccessUse.Passwords, "h1 reload 1:9 3, h1 rollback, h1 reload 1:9 4"),
        (AccessUse.Allowed, "h1 reload 1 2 3, h1 reload 1 2, h1 rollback, h2 reload 1 2 4, h2 reload 1 2 5"),
        (AccessUse.AddressRule, "h2 edit 1 2 3, h1 apply, h1 force 1 4"),
        (AccessUse.Allowed, "h1 reload 9, h2 reload 1 2 3"),
        (AccessUse.KeyAcl, "h1 reload 1 3, h2 reload 1 4, h1 reload 1 5 6, h2 reload 1 7"),
        (AccessUse.Passwords, "h1 apply 1 3, h2 apply, h2 reload 1 2:9, h2 force"),
    ];

    private readonly List<string> _lines = [];

    public void Dispose() => Environment.SetEnvironmentVariable(Variable, null);

    [Fact]
    public async Task Generated_sequences_admit_the_recorded_clients()
    {
        foreach (var seed in Seeds)
        {
            _lines.Add($"seed {seed}");
            using var sequence = new FileSequence(seed, line => _lines.Add($"  {line}"));
            await sequence.RunAsync();
        }

        RuleRecord.Check("files", _lines);
    }

    [Fact]
    public async Task Ambiguous_changes_admit_the_recorded_clients()
    {
        foreach (var (use, steps) in Examples)
        {
            _lines.Add($"{use}, both nodes have [1 2]");
            using var walk = new FileWalk(use);
            await walk.StartAsync();
            foreach (var step in steps.Split(", "))
                _lines.Add($"  {await walk.ObserveAsync(step)}");
        }

        RuleRecord.Check("files-ambiguous", _lines);
    }

    [Fact]
    public async Task Deployments_with_publish_admit_the_recorded_clients()
    {
        for (var seed = 100; seed < 104; seed++)
        {
            _lines.Add($"seed {seed}");
            using var sequence = new PublishSequence(seed, line => _lines.Add($"  {line}"));
            await sequence.RunAsync();
        }

        RuleRecord.Check("files-publish", _lines);
    }

    [Fact]
    public async Task Variables_have_the_recorded_values()
    {
        for (var seed = 0; seed < 3; seed++)
        {
            _lines.Add($"seed {seed}");
            var random = new Random(seed);
            using var cluster = new RolloutCluster(count: 1);
            await RunAsync(cluster, "apply", "5");
            for (var step = 0; step < 12; step++)
            {
                var command = random.GetItems(["edit", "edit", "edit", "export", "apply", "rollback"], 1)[0];
                await RunAsync(cluster, command, random.GetItems([null, "5", "5", "6", "6", "7"], 1)[0]);
            }
        }

        RuleRecord.Check("variables", _lines);
    }

    private async Task RunAsync(RolloutCluster cluster, string command, string? value)
    {
        Environment.SetEnvironmentVariable(Variable, value);
        var node = cluster.Nodes[0];
        var isApplied = false;
        try
        {
            var result = await (command switch
            {
                "edit" => ApplyExportAsync(EditDraft.CreateName(), EditDraft.Comment),
                "export" => ApplyExportAsync("export.conf", ""),
                "apply" => cluster.ApplyAsync(1, $"ha.backends.app.servers.s1.weight = ${{{Variable}}}\n"),
                _ => node.Coordinator.RollBackAsync(Math.Max(1, node.History.Head.Number - 1), cluster.Options),
            });
            isApplied = result.Ok;
        }
        catch (RevisionException)
        {
            // Recorded as a refusal.
        }

        _lines.Add($"  {command} with {value ?? "no value"}: {(isApplied ? "ok" : "refused")}, uses {node.Weight}");

        Task<CommandResult> ApplyExportAsync(string name, string comment)
        {
            var file = cluster.Files.Write(name, $"{node.Coordinator.Export()}# Change {_lines.Count}\n");
            return node.Coordinator.ApplyAsync(() => ConfigLoader.Load(file), cluster.Options with { Comment = comment });
        }
    }
}
