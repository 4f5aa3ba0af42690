using System.Collections.Immutable;
using static HaActors.Host.Tests.Rollout.RolloutCluster;

namespace HaActors.Host.Tests.SharedFiles.Sequences;

/// <summary>
/// Operators change one admitting file on three nodes at random, minutes or hours apart, and never resolve a refusal. The model knows what
/// they wrote and when they consented, but nothing of bases or logs.
/// </summary>
internal sealed class FileSequence : IDisposable
{
    private const int Steps = 60;

    private static readonly string[] Commands =
    [
        "write", "write", "reload", "reload", "reload", "reload", "apply", "apply", "force", "export", "whole", "publish", "fetch", "fetch",
        "edit", "rollback", "restore", "start", "start", "stop", "duplicate",
    ];

    private readonly Random _random;
    private readonly Action<string> _log;
    private readonly AccessUse _use;
    private readonly FileWalk _walk;
    private readonly HashSet<string> _written = ["1 2"];

    // Each revoked entry, with the command that revoked it.
    private readonly Dictionary<Client, string> _revoked = [];

    // The entries that an operator has added to a node's file since that file was last in effect.
    private readonly Dictionary<Node, HashSet<Client>> _added;
    private int _lastNumber = 2;

    public FileSequence(int seed, Action<string> log)
    {
        _random = new Random(seed);
        _log = log;
        _use = (AccessUse)(seed % 4);
        _walk = new FileWalk(_use, size: 3);
        _added = Site.Cluster.Nodes.ToDictionary(node => node, _ => new HashSet<Client>());
    }

    private FileSite Site => _walk.Site;

    public async Task RunAsync()
    {
        await _walk.StartAsync();
        for (var step = 0; step < Steps; step++)
        {
            var node = Pick(Site.Cluster.Nodes);
            var command = node.IsUp ? Pick(Commands) : Pick(["write", "start"]);
            var losesMajority = command == "stop" && Site.Running.Length < 3;
            var losesFile = command is "rollback" or "restore" && node.History.Head.Number == 1;
            if (command == "duplicate")
                await DuplicateAsync(node, Pick([.. Site.Running.Where(other => other != node)]));
            else if (!losesMajority && !losesFile)
                await RunStepAsync(node, command);
        }
    }

    public void Dispose() => _walk.Dispose();

    /// <summary>Two operators handle one request. Each gives the user another password, and the first then adds someone else.</summary>
    private async Task DuplicateAsync(Node first, Node second)
    {
        var id = Pick([2, ++_lastNumber, _lastNumber]);
        await RunStepAsync(first, "fetch");
        await RunStepAsync(second, "fetch");
        await RunStepAsync(first, "reload", SetPassword);
        await RunStepAsync(second, "reload", SetPassword);
        await RunStepAsync(first, "reload", own => own.Add(new Client(++_lastNumber)));

        ImmutableHashSet<Client> SetPassword(ImmutableHashSet<Client> own) =>
            [.. own.Where(client => client.Id != id), new Client(id, _use == AccessUse.Passwords ? ++_lastNumber : 0)];
    }

    /// <param name="change">Null for a random change or none.</param>
    private async Task RunStepAsync(Node node, string command, Func<ImmutableHashSet<Client>, ImmutableHashSet<Client>>? change = null)
    {
        if (change is null || _random.Next(2) == 0)
            await _walk.RunAsync($"{node.Name} wait");
        var before = Site.Admitted;
        var mayChange = command is not ("edit" or "fetch" or "rollback" or "restore" or "stop");
        var changesFile = change is not null || (mayChange && _random.Next(3) > 0);
        var own = Site.ReadAccess(node)!;
        var next = changesFile || command == "edit" ? (change ?? Change)(command == "edit" ? before : own) : null;
        var isNew = changesFile && _written.Add(FileWalk.Format(next!));
        if (changesFile)
            _added[node].UnionWith(next!.Except(own));
        else if (next is not null)
            _written.Add(FileWalk.Format(next));
        var line = $"{node.Name} {command} {FileWalk.Format(next ?? [])}".TrimEnd();

        var result = await _walk.RunAsync(line);

        var after = Site.Admitted;
        _log($"{line}: {(result.Ok ? "ok" : "refused")}, in effect: {FileWalk.Format(after)}");
        Assert.Contains(FileWalk.Format(after), _written);
        if (!result.Ok)
            Assert.Equal(FileWalk.Format(before), FileWalk.Format(after));
        else if (command is "whole" or "publish" || (isNew && command is "reload" or "apply" or "force" or "export"))
            Assert.Equal(FileWalk.Format(Site.ReadAccess(node)!), FileWalk.Format(after));
        Assert.All(after.Except(before).Where(_revoked.ContainsKey), entry => Assert.True(MayReturn(entry, command), $"{entry} is back"));
        foreach (var entry in before.Except(after))
            _revoked[entry] = command;
        foreach (var each in Site.Running)
        {
            await Site.SynchronizeAsync(each);
            if (Site.ReadAccess(each)!.SetEquals(after))
                _added[each].Clear();
        }
    }

    private bool MayReturn(Client entry, string command) => command switch
    {
        "whole" or "publish" or "restore" or "edit" => true,
        "rollback" => false,
        // The operator deploys again what was rolled back.
        "apply" or "force" or "export" when _revoked[entry] is "rollback" or "restore" => true,
        _ => _added.Any(each => each.Value.Contains(entry) && Site.ReadAccess(each.Key)!.SetEquals(Site.Admitted)),
    };

    /// <summary>Client 1 always stays, so that the file is never empty.</summary>
    private ImmutableHashSet<Client> Change(ImmutableHashSet<Client> clients)
    {
        Client[] others = [.. clients.Where(client => client.Id != 1).OrderBy(client => client.Id)];
        Client[] gone = [.. _revoked.Keys.Where(entry => clients.All(client => client.Id != entry.Id))];
        return _random.Next(5) switch
        {
            0 or 1 when others.Length > 0 => clients.Remove(Pick(others)),
            2 when gone.Length > 0 => clients.Add(Pick(gone)),
            3 when others.Length > 0 && _use == AccessUse.Passwords && Pick(others) is var user =>
                clients.Remove(user).Add(user with { Password = ++_lastNumber }),
            _ => clients.Add(new Client(++_lastNumber)),
        };
    }

    private T Pick<T>(T[] choices) => choices[_random.Next(choices.Length)];
}
