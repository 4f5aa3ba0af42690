using System.Collections.Immutable;
using HaActors.Host.Admin.Commands;
using HaActors.Host.Admin.Rollout;
using static HaActors.Host.Tests.Admin.Rollout.RolloutCluster;
using static HaActors.Host.Tests.Admin.Rollout.Sequences.FilePromises;

namespace HaActors.Host.Tests.Admin.Rollout.Sequences;

/// <summary>The actions that use <c>config apply</c> and <c>config rollback</c>.</summary>
internal sealed partial class FileSequence
{
    private readonly bool _deploysExport, _deploysBlockList;
    private string _header = "";
    private int _release = 2, _blocked = 1;

    private Task<CommandResult> ApplyAsync(Node node, bool consents = false) => _site.ApplyAsync(
        node,
        _header + _site.TextOf(_release),
        _site.Cluster.Options with { IfRevision = node.History.Head.Number, AllowsRemoval = consents });

    private async Task DeployTextAsync(Node node)
    {
        _release = ++_serial;
        if (_tool == Tool.Git)
            await DeployAsync("deployment of the text", node, new Intent(_source, _source));
        else if (_deploysExport || _site.ReadAccess(node) is not null)
            await _promises.CheckAsync($"deployment of the text on {node.Name}", Intent.None, () => ApplyAsync(node));
        Require(_site.Blocked == _blocked, 4, "a deployment has replaced the latest block list");
    }

    private async Task ApplyExportAsync(Node node)
    {
        var text = $"{node.Coordinator.Export()}\n# Edit {++_serial}\n";
        await _promises.CheckAsync($"edited export on {node.Name}", Intent.None, () => _site.ApplyAsync(node, text));
        Require(_site.Blocked == _blocked, 4, "an edited export has replaced the latest block list");
    }

    private Task CommitAsync(Node node)
    {
        if (OneIn(2))
            _release = ++_serial;
        if (_deploysBlockList)
            _blocked = _random.Next(1, 4);
        return DeployAsync("deployment", node, ChangeSource());
    }

    /// <summary>Checks out the files on one node and applies them. After a refusal, the operator corrects them and consents.</summary>
    private async Task DeployAsync(string name, Node node, Intent intent, bool isRepeated = false)
    {
        var own = _site.ReadAccess(node) ?? [];
        var dropsUser = _use == AccessUse.Passwords && _site.Admitted.ExceptBy(own.Union(_source).Select(IdOf), IdOf).Any();
        _site.WriteAccess(node, _source);
        if (_deploysBlockList)
            _site.WriteBlocked(node, _blocked);
        intent = intent with { MayBeRefused = !isRepeated && (dropsUser || _promises.HasRevoked(_source)) };
        var result = await _promises.CheckAsync($"{name} on {node.Name}", intent, () => ApplyAsync(node));
        if (!result.Ok)
        {
            Require(result.Text.Contains("--allow-removal"), 4, "a refusal names no command");
            _source = _source.Except(_promises.Revoked);
            _site.WriteAccess(node, _source);
            await _promises.CheckAsync($"{name} with consent", new Intent(intent.From, _source), () => ApplyAsync(node, consents: true));
        }

        Require(_site.Blocked == _blocked, 2, $"the block list was left out: {name}");

        static int IdOf(Client client) => client.Id;
    }

    private async Task RollBackDeploymentAsync(Node node)
    {
        await DeployTextAsync(node);
        var (before, release, blocked, head) = (_site.Admitted, _release, _blocked, node.History.Head.Number);
        if (_use == AccessUse.Passwords && OneIn(3))
        {
            await RollBackLockoutAsync(node);
            return;
        }

        await CommitAsync(node);
        if (node.History.Head.Number == head)
            return;
        var after = _site.Admitted;
        var keepsUsersOut = _use == AccessUse.Passwords && _release != release;
        var expected = keepsUsersOut ? [.. before.Where(user => after.Any(each => each.Id == user.Id))] : before;
        await RollBackAsync("rollback of a deployment", expected);
        Require(_site.Blocked == blocked, 3, "a rollback has not restored the block list");
        if (OneIn(3))
        {
            await RollBackAsync("second rollback", after);
            return;
        }

        await (OneIn(2) ? BlockAsync(Pick(_site.Running)) : RestartAsync(node));
        _release = ++_serial;
        await DeployAsync("repeated deployment", node, new Intent(expected, after) { Readmits = true }, isRepeated: true);
    }

    /// <summary>A deployment has a file from <c>htpasswd -c</c>. Its first attempt also breaks the backend.</summary>
    private async Task RollBackLockoutAsync(Node node)
    {
        await FetchAsync(node);
        var before = _site.Admitted;
        var mistake = new Intent(before, [new Client(++_serial)]);
        _release = ++_serial;
        _site.WriteAccess(node, mistake.To);
        _site.Cluster.StateOf = each => each.Weight == _release ? ServiceState.Down : ServiceState.Served;
        var broken = await _promises.CheckAsync("broken deployment", mistake with { MayBeRefused = true }, () => ApplyAsync(node));
        Require(broken.Text.Contains("Rolled back"), 3, "an automatic rollback has not run");
        _site.Cluster.StateOf = _ => ServiceState.Served;
        await _promises.CheckAsync($"deployment of htpasswd -c on {node.Name}", mistake, () => ApplyAsync(node));

        var result = await _promises.CheckAsync("rollback", Intent.None with { MayBeRefused = true }, () => _site.RollBackAsync(node));
        Require(!_site.Admitted.IsEmpty, 3, "a rollback has locked everyone out");
        Require(result.Text.Contains("--files") && result.Text.Contains("--keep-files"), 3, "a refused rollback lacks a way on");
        await RollBackAsync("rollback --files", before, withFiles: true);
        await FetchAsync(node);
    }

    private async Task RollBackEditAsync(Node node)
    {
        var before = _site.Admitted;
        await EditAsync(node);
        var after = _site.Admitted;
        await RollBackAsync("rollback of a file", before);
        if (OneIn(2))
            await RollBackAsync("second rollback", after);
    }

    private async Task RollBackTextAsync(Node node)
    {
        var target = node.History.Head.Number;
        await ApplyExportAsync(node);
        await ChangeByHandAsync(Pick(_site.Running));
        await _promises.CheckAsync("rollback of the text", Intent.None, () => _site.RollBackAsync(node, target));
    }

    private async Task RollBackAsync(string name, ImmutableHashSet<Client> expected, bool withFiles = false)
    {
        var intent = new Intent(_site.Admitted, expected) { Readmits = true };
        await _promises.CheckAsync(name, intent, () => _site.RollBackAsync(Pick(_site.Running), withFiles: withFiles));
        Require(_site.Admitted.SetEquals(expected), 3, $"a rollback has restored other clients: {name}");
    }
}
