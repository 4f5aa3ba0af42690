using static HaActors.Host.Tests.Rollout.RolloutCluster;

namespace HaActors.Host.Tests.SharedFiles.Sequences;

/// <summary>
/// A tool writes each change of a password file to three nodes, reloads them in any order, and salts only the passwords that it sets.
/// Hash 73 is password 7 with the salt of the third node.
/// </summary>
/// <param name="startsFromCopies">False if the first run sets all passwords.</param>
internal sealed class SaltingTool(int seed, bool startsFromCopies, Action<string> log) : IDisposable
{
    private const int Runs = 8, Salts = 10;

    private readonly Random _random = new(seed);
    private readonly FileWalk _walk = new(AccessUse.Passwords, size: 3);
    private readonly SortedDictionary<int, int> _passwords = new() { [1] = 0, [2] = 0 };
    private int _lastNumber = 2;

    public async Task RunAsync()
    {
        await _walk.StartAsync();
        if (!startsFromCopies)
            _passwords[1] = _passwords[2] = ++_lastNumber;

        for (var run = 0; run < Runs; run++)
        {
            await DeployAsync();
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
            _passwords[user] = ++_lastNumber;
        else
            _passwords[++_lastNumber] = _lastNumber;
    }

    private async Task DeployAsync()
    {
        Node[] nodes = [.. _walk.Site.Running];
        _random.Shuffle(nodes);
        await _walk.RunAsync("h1 wait");
        foreach (var node in nodes)
            await _walk.RunAsync($"{node.Name} write {FileOf(node)}");
        foreach (var node in nodes)
        {
            var result = await _walk.RunAsync($"{node.Name} reload {FileOf(node)}");
            log($"{node.Name} reload {FileOf(node)}");
            Assert.True(result.Ok, result.Text);
            Assert.Equal(_passwords, _walk.Site.Admitted.ToDictionary(client => client.Id, client => client.Password / Salts));
        }
    }

    private string FileOf(Node node) =>
        string.Join(' ', _passwords.Select(user => user.Value == 0 ? $"{user.Key}" : $"{user.Key}:{user.Value}{node.Name[1]}"));
}
