using HaActors.Actors.Messages;
using HaActors.Host.Commands;
using HaActors.PbmProtocol;

namespace HaActors.Host.Admin.Maintenance;

/// <summary>Runs the commands that take a server or a node out of service, after saying what they would take down.</summary>
/// <param name="isInteractive">True to ask before an outage. A script is only warned.</param>
/// <param name="progress">Receives the lines that precede the result.</param>
internal sealed class MaintenanceConsole(NodeConsole console, bool isInteractive, Action<string> progress, CancellationToken stop)
{
    public const string AllowOutage = "allow-outage";

    private static readonly Confirmation DrainAnyway = new("Drain anyway?", [$"-{AllowOutage}", "yes"]);

    private readonly MaintenancePreview _preview = new(console);

    /// <param name="wait">yes or no, as is <paramref name="allowOutage"/>.</param>
    public Task<CommandResult> DrainServerAsync(
        ServerMessages.DrainAddress drain, string wait, string timeout, string allowOutage) => RunAsync(
        () => _preview.OfServerDrainAsync(drain.Address, drain.OnlyBackends),
        allowOutage,
        DrainAnyway,
        waits: wait == "yes",
        () => new ServerConsole(console).DrainAsync(drain, wait, timeout, progress, stop));

    /// <param name="wait">yes or no, as is <paramref name="allowOutage"/>.</param>
    public Task<CommandResult> DrainNodeAsync(string node, string wait, string timeout, string allowOutage) => RunAsync(
        () => _preview.OfNodeDrainAsync(node),
        allowOutage,
        DrainAnyway,
        waits: wait == "yes",
        () => console.DrainAsync(node, wait, timeout, progress, stop));

    /// <param name="force">yes or no. Without it, the drain does not finish while the node is needed.</param>
    public Task<CommandResult> RetireAsync(string timeout, string force) => RunAsync(
        () => _preview.OfNodeLossAsync(console.Settings.Node.Name),
        force,
        new Confirmation($"Leave anyway, at the latest after {timeout}?", ["-force", "yes"]),
        waits: true,
        () => console.RetireAsync(timeout, force, progress, stop));

    /// <summary>Runs <c>vip plan</c>.</summary>
    public Task<CommandResult> PlanAsync(string lose, string drain, string join, string output) => console.ExecuteAsync(async () =>
    {
        var moves = await console.SimulateMovesAsync(lose, drain, join, output);
        if (!moves.Ok || (lose + drain).Length == 0)
            return moves;
        return WithWarning(moves, await (lose.Length > 0 ? _preview.OfNodeLossAsync(lose) : _preview.OfNodeDrainAsync(drain)));
    });

    private static CommandResult WithWarning(CommandResult result, Impact impact) =>
        result.Ok && impact.Text.Length > 0 ? result with { Warning = $"{impact.Text}\n{result.Warning}".Trim() } : result;

    /// <param name="consent">The value of the switch that <paramref name="question"/> sets.</param>
    private Task<CommandResult> RunAsync(
        Func<Task<Impact>> preview, string consent, Confirmation question, bool waits, Func<Task<CommandResult>> command) =>
        console.ExecuteAsync(async () =>
        {
            if (consent is not ("yes" or "no"))
                return new CommandResult(false, $"{question.Arguments[0]} {consent}: must be yes or no");

            var impact = await preview();
            if (impact.IsOutage && isInteractive && consent == "no")
                return new CommandResult(false, $"{impact.Text}\nNothing was changed.") { Confirmation = question };
            if (!waits)
                return WithWarning(await command(), impact);
            if (impact.Text.Length > 0)
                progress(impact.Text);
            return await command();
        });
}
