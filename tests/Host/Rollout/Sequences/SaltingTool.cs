using static HaActors.Host.Tests.Rollout.RolloutCluster;

namespace HaActors.Host.Tests.Rollout.Sequences;

/// <summary>
/// A tool makes each change of a password file on three nodes, in any order, and salts only the passwords that it sets. Hash 73 is
/// password 7 with the salt of the third node.
/// </summary>
/// <param name="startsFromCopies">False if the first run sets all passwords.</param>
internal sealed class SaltingTool(int seed, bool startsFromCopies, Action<string> log) : IDisposable
{
    private const int Runs = 8, Salts = 10;

    private readonly Random _random = new(seed);
    private readonly FileWalk _walk = new(AccessUse.Passwords, size: 3);
    private readonly SortedDictionary<int, int> _passwords = new() { [1] = 0, [2] = 0 };
    private int _lastNumber = 2;
    private int _changed = -1;

    public async Task RunAsync()
    {
        await _walk.StartAsync();
        if (!startsFromCopies)
            _passwords[1] = _passwords[2] = ++_lastNumber;

        // In copies of one file, a single reload after a changed password looks the same as one by the first of two operators.
        var mustWriteFirst = false;
        for (var run = 0; run < Runs; run++)
        {
            await DeployAsync(writesFirst: mustWriteFirst || _random.Next(2) == 0);
            mustWriteFirst = startsFromCopies && _passwords.ContainsValue(_changed);
            Change();
        }
    }

    public void Dispose() => _walk.Dispose();

    private void Change()
    {
        var user = _passwords.Keys.ElementAt(_random.Next(_passwords.Count));
        var choice = _random.Next(3);
        if (choice == 0 && user > 2)
            _passwords.Remove(user);
        else if (choice == 1)
            _passwords[user] = _changed = ++_lastNumber;
        else
            _passwords[++_lastNumber] = _lastNumber;
    }

    private async Task DeployAsync(bool writesFirst)
    {
        Node[] nodes = [.. _walk.Site.Running];
        _random.Shuffle(nodes);
        await _walk.RunAsync("h1 wait");
        foreach (var node in writesFirst ? nodes : [])
            await _walk.RunAsync($"{node.Name} write {FileOf(node)}");
        foreach (var node in nodes)
        {
            var result = await _walk.RunAsync($"{node.Name} reload {FileOf(node)}");
            log($"{node.Name} reload {FileOf(node)}{(writesFirst ? ", written to all first" : "")}");
            Assert.True(result.Ok, result.Text);
            Assert.Equal(_passwords, _walk.Site.Admitted.ToDictionary(client => client.Id, client => client.Password / Salts));
        }
    }

    private string FileOf(Node node) =>
        string.Join(' ', _passwords.Select(user => user.Value == 0 ? $"{user.Key}" : $"{user.Key}:{user.Value}{node.Name[1]}"));
}
