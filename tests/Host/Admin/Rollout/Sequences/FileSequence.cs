using System.Collections.Immutable;
using static HaActors.Host.Tests.Admin.Rollout.RolloutCluster;
using static HaActors.Host.Tests.Admin.Rollout.Sequences.FilePromises;

namespace HaActors.Host.Tests.Admin.Rollout.Sequences;

/// <summary>One generated installation, and a random sequence of what its operators and their jobs do.</summary>
internal sealed partial class FileSequence : IDisposable
{
    private const int Steps = 12;

    private readonly Random _random;
    private readonly AccessUse _use;
    private readonly Tool _tool;
    private readonly FileSite _site;
    private readonly FilePromises _promises;
    private readonly Action<string> _log;

    // The file as the tool would write it now. Client 1 is never removed on purpose.
    private ImmutableHashSet<Client> _source = [new(1), new(2), new(3)];
    private string _certificate = "";
    private int _serial = 3;

    public FileSequence(int seed, Action<string> log)
    {
        _random = new Random(seed);
        _log = log;
        _use = (AccessUse)(seed % 4);
        _tool = (Tool)(seed / 4 % 4);
        _site = new FileSite(_random.Next(2, 4), _use);
        _promises = new FilePromises(_site, log);
        _deploysExport = OneIn(2);
        _deploysBlockList = _tool == Tool.Git && OneIn(2);
        // Loading a certificate makes every step much slower.
        if (seed % 3 == 1)
            _certificate = _site.WriteCertificate(days: 30, Nodes);
    }

    /// <summary>What writes the file that admits clients, apart from the operators.</summary>
    private enum Tool
    {
        None,
        Ansible,
        Generator,
        Git,
    }

    private Node[] Nodes => _site.Cluster.Nodes;

    public async Task RunAsync()
    {
        await StartAsync();
        Func<Node, Task> tool = _tool switch
        {
            Tool.Ansible => _ => PlayAsync(),
            Tool.Generator => GenerateAsync,
            Tool.Git => node => OneIn(2) ? CommitAsync(node) : RollBackDeploymentAsync(node),
            _ => ChangeByHandAsync,
        };
        Func<Node, Task>[] actions =
        [
            tool, tool, tool, tool, tool, ChangeByHandAsync, ChangeByHandAsync, EditAsync, RollBackEditAsync, RollBackTextAsync,
            DeployTextAsync, ApplyExportAsync, BlockAsync, RenewAsync, RestartAsync, _ => StopOrReturnAsync(),
        ];
        for (var step = 0; step < Steps; step++)
        {
            await Pick(actions)(Pick(_site.Running));
            Require(_site.Certificate == _certificate, 4, "the latest certificate is not served");
            Require(_site.Admitted.Contains(new Client(1)), 3, "a client is locked out that no operator has removed");
        }
    }

    public void Dispose() => _site.Dispose();

    private async Task StartAsync()
    {
        var hasJoined = OneIn(4);
        _log($"{Nodes.Length} nodes, {_use}, tool {_tool}, deploys an export: {_deploysExport}, only h1 has the file: {hasJoined}");
        foreach (var node in Nodes)
            _site.WriteBlocked(node, _blocked);
        foreach (var node in hasJoined ? Nodes[..1] : Nodes)
            _site.WriteAccess(node, _source);
        var result = await _site.ApplyAsync(Nodes[0], _site.TextOf(_release));
        Assert.True(result.Ok, result.Text);
        _header = _deploysExport ? Nodes[0].Coordinator.Export().Split('\n')[0] + "\n" : "";
    }

    private bool OneIn(int count) => _random.Next(count) == 0;

    private T Pick<T>(T[] choices) => choices[_random.Next(choices.Length)];

    /// <summary>Adds a client, removes one, or replaces a password or entry.</summary>
    private ImmutableHashSet<Client> Change(ImmutableHashSet<Client> clients)
    {
        Client[] others = [.. clients.Where(client => client.Id != 1).OrderBy(client => client.Id)];
        if (others.Length == 0 || OneIn(3))
            return clients.Add(new Client(++_serial));
        var chosen = Pick(others);
        var replacement = _use == AccessUse.Passwords ? chosen with { Password = ++_serial } : new Client(++_serial);
        return OneIn(2) ? clients.Remove(chosen) : clients.Remove(chosen).Add(replacement);
    }

    private async Task ChangeByHandAsync(Node node)
    {
        var fetches = _site.ReadAccess(node) is null || OneIn(4);
        if (fetches)
            await FetchAsync(node);
        var from = _site.ReadAccess(node)!;
        Client[] gone = [.. _promises.Revoked.Where(old => from.All(each => each.Id != old.Id)).OrderBy(old => (old.Id, old.Password))];
        var to = gone.Length > 0 && OneIn(4) ? from.Add(Pick(gone)) : Change(from);
        _site.WriteAccess(node, to);
        var isUnclear = !fetches && (!from.SetEquals(_site.Admitted) || _promises.HasRevoked(to));
        await ReloadAsync("by hand", node, new Intent(from, to) { Readmits = true, MayBeRefused = isUnclear });
        CorrectSource();
    }

    private async Task EditAsync(Node node)
    {
        var intent = new Intent(_site.Admitted, Change(_site.Admitted));
        await _promises.CheckAsync($"edit FILE on {node.Name}", intent, () => _site.EditAsync(node, intent.To));
    }

    /// <summary>Writes the file on all machines, also on one whose service is stopped, and then reloads in any order.</summary>
    private async Task PlayAsync()
    {
        var intent = ChangeSource();
        var order = _site.Running;
        _random.Shuffle(order);
        foreach (var node in OneIn(2) ? Nodes : order)
            _site.WriteAccess(node, _source);
        foreach (var node in order)
        {
            var isUnclear = order.Length < Nodes.Length || order.Any(each => !_site.ReadAccess(each)!.SetEquals(intent.To));
            var due = node == order[^1] && !isUnclear ? intent : intent with { From = intent.To };
            await ReloadAsync("Ansible", node, due with { MayBeRefused = isUnclear, MayBeLeftOut = intent.Added.IsEmpty });
        }

        _promises.Revoked = _promises.Revoked.Union(intent.Removed.Except(_site.Admitted));
    }

    private Task GenerateAsync(Node node)
    {
        if (!OneIn(3))
            ChangeSource();
        var from = _site.ReadAccess(node);
        _site.WriteAccess(node, _source);
        var isUnclear = _promises.HasRevoked(_source) || (from is null && _use == AccessUse.Passwords);
        return ReloadAsync("generator", node, new Intent(from ?? [], _source) { MayBeRefused = isUnclear });
    }

    private Intent ChangeSource() => new(_source, _source = Change(_source));

    /// <summary>A tool that writes a client into a file that lacked it, and reloads, does what an operator does to readmit it.</summary>
    private void CorrectSource()
    {
        if (_tool != Tool.Git)
            _source = _source.Intersect(_site.Admitted);
    }

    private async Task ReloadAsync(string name, Node node, Intent intent)
    {
        var result = await _promises.CheckAsync($"{name} on {node.Name}", intent, () => _site.ReloadAsync(node));
        if (result.Ok)
            return;
        Require(result.Text.Contains("config fetch") && result.Text.Contains("config publish"), 4, "a refusal names no command");
        if (intent.Readmits && OneIn(2))
        {
            var whole = new Intent(_site.Admitted, intent.To) { Readmits = true };
            await _promises.CheckAsync($"config publish on {node.Name}", whole, () => _site.PublishAsync(node));
        }
        else
        {
            await FetchAsync(node);
        }

        await _promises.CheckAsync($"reload on {node.Name}", Intent.None, () => _site.ReloadAsync(node));
    }

    private async Task FetchAsync(Node node)
    {
        await _promises.CheckAsync($"config fetch on {node.Name}", Intent.None, () => _site.FetchAsync(node));
        CorrectSource();
    }

    /// <summary>Sometimes runs often enough to push all earlier changes of files out of the history.</summary>
    private async Task BlockAsync(Node node)
    {
        for (var runs = OneIn(3) ? 6 : 1; runs > 0 && !_deploysBlockList; runs--)
        {
            _site.WriteBlocked(node, _blocked = ++_serial);
            await ReloadAsync("block list", node, Intent.None);
            Require(_site.Blocked == _blocked, 2, "a generated block list was left out");
        }
    }

    private Task RenewAsync(Node node)
    {
        if (_certificate.Length == 0)
            return Task.CompletedTask;
        _log($"certbot on {node.Name}");
        _certificate = _site.WriteCertificate(days: 30 + ++_serial, node);
        return _site.SynchronizeAsync(node);
    }

    private Task RestartAsync(Node node)
    {
        _log($"start of {node.Name}");
        return _site.RestartAsync(node);
    }

    private async Task StopOrReturnAsync()
    {
        var last = Nodes[^1];
        if (last.IsUp)
        {
            _log($"stop of {last.Name}");
            last.IsUp = false;
            return;
        }

        await RestartAsync(last);
        await ReloadAsync("late reload", last, Intent.None with { MayBeRefused = _tool == Tool.Ansible });
    }
}
