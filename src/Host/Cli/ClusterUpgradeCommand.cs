using System.Text.Json.Nodes;
using HaActors.Host.Admin.Commands;
using HaActors.Host.Admin.Rollout;
using HaActors.Host.Common;
using HaActors.Host.Upgrade;
using HaActors.PbmProtocol;
using HaActors.PbmProtocol.Client;

namespace HaActors.Host.Cli;

/// <summary>The output of <c>haactors upgrade --all -o json</c>. Property names are JSON keys.</summary>
/// <param name="Differs">True if a node was not current. False also if the command failed before it knew.</param>
/// <param name="Nodes">The nodes whose upgrade has begun or, in a dry run, would begin.</param>
/// <param name="NeedsDrain">True if the upgrade was refused, but can be done on each node while it is drained.</param>
internal sealed record UpgradeResult(bool Ok, string Message, bool Differs, string[] Nodes, bool NeedsDrain)
{
    /// <summary>The node that coordinates is usually of an earlier release, so its lines of progress are the only source.</summary>
    /// <param name="failure">Empty on success.</param>
    public static UpgradeResult From(string progress, string failure)
    {
        string[] steps = [ClusterUpgrade.Upgrading, ClusterUpgrade.Pending];
        var nodes = (from line in progress.Split('\n')
                     from step in steps
                     where line.EndsWith(step, StringComparison.Ordinal)
                     select line[..^step.Length]).ToArray();
        var needsDrain = failure.Contains(NodeUpgrader.NeedsDrain, StringComparison.Ordinal);
        var isOk = failure.Length == 0;
        return new UpgradeResult(isOk, (isOk ? progress : failure).TrimEnd(), Differs: nodes.Length > 0 || needsDrain, nodes, needsDrain);
    }
}

/// <summary><c>haactors upgrade --all</c>, with its dry run and its JSON.</summary>
internal sealed class ClusterUpgradeCommand(string socketPath, TextWriter output, TextWriter errors)
{
    private const string Prefix = "haactors: ";

    public bool IsDryRun { get; init; }

    public bool PrintsJson { get; init; }

    public async Task<int> RunAsync()
    {
        using var collected = new StringWriter();
        using var failure = new StringWriter();
        var progress = PrintsJson ? collected : output;
        var status = await (IsDryRun
            ? PreviewAsync(progress, failure)
            : UpgradeCommand.RunAsync(socketPath, new UpgradeCluster(OwnProgram.Command, OwnProgram.Release), progress, failure));
        errors.Write(failure.ToString());
        if (PrintsJson)
        {
            var reason = failure.ToString().Replace(Prefix, "", StringComparison.Ordinal);
            output.WriteLine(Rows.FormatRow(UpgradeResult.From(collected.ToString(), reason), RowFormat.Json));
        }

        return status;
    }

    private async Task<int> PreviewAsync(TextWriter progress, TextWriter failure)
    {
        using var refusal = new StringWriter();
        var request = new PreviewUpgrade(OwnProgram.Command, OwnProgram.Release);
        var status = await UpgradeCommand.RunAsync(socketPath, request, progress, refusal);
        if (refusal.ToString().Contains(UpgradeCommand.UnknownToNode, StringComparison.Ordinal))
            return await CompareVersionsAsync(progress, failure);
        failure.Write(refusal.ToString());
        return status;
    }

    /// <summary>The dry run for a node before 0.11, which cannot test a program without upgrading to it.</summary>
    private async Task<int> CompareVersionsAsync(TextWriter progress, TextWriter failure)
    {
        using var table = new StringWriter();
        if (!NodeAddress.TryParse(Path.GetFullPath(socketPath), out var node)
            || await new NodeClient(node, table, failure).RunAsync("node", "show", ["-o", "json"]) != PbmStatus.Success)
        {
            failure.WriteLine($"{Prefix}cannot list the nodes through {socketPath}");
            return ExitStatus.StartFailed;
        }

        progress.WriteLine("The running node is of a release without --dry-run, so only the versions were compared.");
        var rows = JsonNode.Parse(table.ToString())!.AsArray().ToLookup(row => $"{row!["status"]}" == "up");
        foreach (var row in rows[true])
        {
            var step = $"{row!["version"]}" == VersionInfo.Product ? ClusterUpgrade.Current : ClusterUpgrade.Pending;
            progress.WriteLine($"{row["name"]}{step}");
        }

        if (!rows[false].Any())
            return ExitStatus.Success;
        failure.WriteLine($"{Prefix}not reachable: {string.Join(", ", rows[false].Select(row => row!["name"]))}");
        return ExitStatus.StartFailed;
    }
}
