using HaActors.Host.Commands;
using HaActors.Host.Rollout;
using HaActors.Host.Upgrade;
using HaActors.PbmProtocol;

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
        var request = IsDryRun
            ? new PreviewUpgrade(OwnProgram.Command, OwnProgram.Release)
            : new UpgradeCluster(OwnProgram.Command, OwnProgram.Release);
        var status = await UpgradeCommand.RunAsync(socketPath, request, progress, failure);
        errors.Write(failure.ToString());
        if (PrintsJson)
        {
            var reason = failure.ToString().Replace(Prefix, "", StringComparison.Ordinal);
            output.WriteLine(Rows.FormatRow(UpgradeResult.From(collected.ToString(), reason), RowFormat.Json));
        }

        return status;
    }
}
