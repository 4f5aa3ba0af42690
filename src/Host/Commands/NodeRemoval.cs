using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Config.Values;

namespace HaActors.Host.Commands;

/// <summary>Takes a node out of the cluster for good.</summary>
internal sealed class NodeRemoval(NodeConsole console, Reloader reloader)
{
    public async Task<CommandResult> ForgetAsync(string node) =>
        WithKeyAdvice(await console.ApplyChangeAsync(node, new AdminMessages.ForgetNode(node)), node);

    /// <summary>Drains this node, has the others forget it, and stops it.</summary>
    /// <param name="force">"yes" to continue if the drain does not finish.</param>
    public async Task<CommandResult> RetireAsync(string timeout, string force, Action<string> progress, CancellationToken stop)
    {
        var name = reloader.Current.Services.Node.Name;
        if (await FindObstacleAsync(name, timeout, force) is { } obstacle)
            return new CommandResult(false, $"{obstacle}\nNothing was changed.");

        var drain = await console.DrainAsync(name, "yes", timeout, progress, stop);
        if (!drain.Ok && force == "no")
            return drain with { Text = $"{drain.Text}\nTry again, add --force to end its connections, or run node undrain {name}." };

        stop.ThrowIfCancellationRequested();
        reloader.Members.IsLeaving = true;
        try
        {
            var result = await console.ApplyChangeAsync(name, new AdminMessages.ForgetSelf(), $"{name} leaves the cluster for good");
            if (result.Ok)
                reloader.Members.Retire();
            return WithKeyAdvice(result, name);
        }
        finally
        {
            reloader.Members.IsLeaving = false;
        }
    }

    private async Task<string?> FindObstacleAsync(string name, string timeout, string force)
    {
        if (force is not ("yes" or "no"))
            return $"-force {force}: must be yes or no";
        if (!Durations.TryParse(timeout, out var wait) || wait <= TimeSpan.Zero)
            return $"-timeout {timeout}: must be a duration with a unit, such as 5m";

        var nodes = (await console.Ask<AdminMessages.NodeTable>(AdminMessages.GetNodes.Instance)).Rows;
        var others = nodes.Where(row => row.Name != name && row.Status == NodeStatus.Up).Select(row => row.Name).ToList();
        if (others.Count == 0)
            return $"No other node is up to take over. Start one first, or stop this node and run haactors node forget {name} on another.";
        var vips = reloader.Current.Services.Vips;
        if (vips.FirstOrDefault(vip => vip.Eligible.Contains(name) && !vip.Eligible.Any(others.Contains)) is { } bound)
            return $"ha.vips.{bound.Name}.eligible lists no other running node. Change it first.";
        return await reloader.Members.SaveAsync();
    }

    private CommandResult WithKeyAdvice(CommandResult result, string node) => result.Ok && reloader.Current.Cluster.Key is not null
        ? result with
        {
            Text = $"{result.Text}\nThe disk of {node} still has the cluster key and your sites' private keys. Unless you erase it or "
                + "keep it safe, replace the certificates and the key: delete cluster.key on one node, run haactors cluster-key, copy the "
                + "file to the others, and restart them one at a time.",
        }
        : result;
}
