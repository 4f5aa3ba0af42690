using System.Collections.Immutable;
using HaActors.Host.Admin.Commands;
using static HaActors.Host.Tests.Admin.Rollout.RolloutCluster;

namespace HaActors.Host.Tests.Admin.Rollout.Sequences;

/// <summary>
/// Runs commands on a pair whose first revision admits the clients 1 and 2. Unlike the operators of <see cref="FileSequence"/>, it never
/// resolves a refusal.
/// </summary>
internal sealed class FileWalk(AccessUse use) : IDisposable
{
    private int _release = 2;

    public FileSite Site { get; } = new(size: 2, use);

    public async Task StartAsync()
    {
        foreach (var node in Site.Running)
        {
            Site.WriteBlocked(node, 1);
            Site.WriteAccess(node, [new(1), new(2)]);
        }

        Assert.True((await Site.ApplyAsync(Site.Running[0], Site.TextOf(_release))).Ok);
    }

    /// <summary>Returns a step for <see cref="RunAsync"/>.</summary>
    public string Generate(Random random)
    {
        string[] commands = ["reload", "reload", "reload", "apply", "export", "force", "publish", "edit", "write", "rollback", "fetch"];
        var command = commands[random.Next(commands.Length)];
        var step = $"h{random.Next(1, 3)} {command}";
        if (command == "rollback")
            return $"{step} {random.Next(1, Site.Running[0].History.Head.Number + 1)}";
        return command == "fetch" || random.Next(5) == 0 ? step : $"{step} {string.Join(' ', GenerateClients(random))}";
    }

    public List<Client> GenerateClients(Random random) =>
    [
        .. Enumerable.Range(1, 5).Where(_ => random.Next(2) == 0).DefaultIfEmpty(1)
            .Select(id => new Client(id, use == AccessUse.Passwords ? random.Next(2) : 0)),
    ];

    /// <param name="step">A node, a command, and optionally the file's new clients or the target of a rollback: "h1 reload 1 2:9".</param>
    public async Task<CommandResult> RunAsync(string step)
    {
        var words = step.Split(' ');
        var node = Site.Cluster.Nodes.Single(each => each.Name == words[0]);
        ImmutableArray<Client> clients = [.. words[2..].Select(Parse)];
        if (!clients.IsEmpty && words[1] is not ("edit" or "rollback"))
            Site.WriteAccess(node, clients);
        return words[1] switch
        {
            "write" => CommandResult.NoChange,
            "reload" => await Site.ReloadAsync(node),
            "apply" => await Site.ApplyAsync(node, Site.TextOf(++_release)),
            "force" => await Site.ApplyAsync(node, Site.TextOf(++_release), Site.Cluster.Options with { AllowsRemoval = true }),
            "export" => await Site.ApplyAsync(node, node.Coordinator.Export()),
            "publish" => await Site.PublishAsync(node),
            "fetch" => await Site.FetchAsync(node),
            "edit" => await Site.EditAsync(node, clients.DefaultIfEmpty(new Client(1))),
            "rollback" => await Site.RollBackAsync(node, clients.IsEmpty ? null : clients[0].Id),
            "block" => await BlockAsync(node),
            _ => throw new ArgumentException(step, nameof(step)),
        };
    }

    /// <summary>Runs a step, and describes its outcome in one line.</summary>
    public async Task<string> ObserveAsync(string step) =>
        $"{step}: {((await RunAsync(step)).Ok ? "ok" : "refused")}, admits {FilePromises.Format(Site.Admitted)}";

    public void Dispose() => Site.Dispose();

    private static Client Parse(string client)
    {
        int[] numbers = [.. client.Split(':').Select(int.Parse)];
        return new Client(numbers[0], numbers.ElementAtOrDefault(1));
    }

    private Task<CommandResult> BlockAsync(Node node)
    {
        Site.WriteBlocked(node, Site.Blocked + 1);
        return Site.ReloadAsync(node);
    }
}
