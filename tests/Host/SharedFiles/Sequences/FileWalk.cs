using System.Collections.Immutable;
using HaActors.Host.Commands;
using HaActors.Host.Revisions;

namespace HaActors.Host.Tests.SharedFiles.Sequences;

/// <summary>Runs commands on a cluster whose first revision has the clients 1 and 2.</summary>
internal sealed class FileWalk(AccessUse use, int size = 2) : IDisposable
{
    private int _release = 2;

    public FileSite Site { get; } = new(size, use);

    /// <summary>The entries in effect, in the form of a step.</summary>
    public string InEffect => Format(Site.Admitted);

    public static string Format(IEnumerable<Client> clients) => string.Join(' ', clients.OrderBy(client => client.Id));

    /// <param name="holders">The number of nodes that have the file.</param>
    public async Task StartAsync(int holders = int.MaxValue)
    {
        foreach (var node in Site.Running)
            Site.WriteBlocked(node, 1);
        foreach (var node in Site.Running.Take(holders))
            Site.WriteAccess(node, [new(1), new(2)]);
        Assert.True((await Site.ApplyAsync(Site.Running[0], Site.TextOf(_release))).Ok);
    }

    /// <summary>Runs steps that are separated by commas. All but the last must succeed.</summary>
    /// <param name="steps">Each has a node, a command, and optionally the file's new clients: "h1 reload 1 2:9".</param>
    public async Task<CommandResult> RunAsync(string steps)
    {
        var result = CommandResult.NoChange;
        foreach (var step in steps.Split(", "))
        {
            Assert.True(result.Ok, $"before {step}: {result.Text}");
            result = await RunStepAsync(step.Split(' '));
        }

        return result;
    }

    public void Dispose() => Site.Dispose();

    private static Client Parse(string client)
    {
        int[] numbers = [.. client.Split(':').Select(int.Parse)];
        return new Client(numbers[0], numbers.ElementAtOrDefault(1));
    }

    private async Task<CommandResult> RunStepAsync(string[] words)
    {
        var node = Site.Cluster.Nodes.Single(each => each.Name == words[0]);
        var options = Site.Cluster.Options;
        ImmutableArray<Client> clients = [.. words[2..].Select(Parse)];
        int? target = clients.IsEmpty ? null : clients[0].Id;
        if (!clients.IsEmpty && words[1] is not ("edit" or "rollback" or "restore" or "keep"))
            Site.WriteAccess(node, clients);
        if (words[1] == "stop")
            node.IsUp = false;
        if (words[1] == "wait")
            Site.Cluster.Clock.Advance(TimeSpan.FromHours(2));
        if (words[1] == "start")
            await Site.RestartAsync(node);
        return words[1] switch
        {
            "write" or "wait" or "stop" or "start" => CommandResult.NoChange,
            "reload" => await Site.ReloadAsync(node),
            "apply" => await Site.ApplyAsync(node, Site.TextOf(++_release)),
            "force" => await Site.ApplyAsync(node, Site.TextOf(++_release), options with { AllowsRemoval = true }),
            "whole" => await Site.ApplyAsync(node, Site.TextOf(++_release), options with { Published = [Site.AccessFile] }),
            "export" => await Site.ApplyAsync(node, node.Coordinator.Export()),
            "publish" => await Site.PublishAsync(node),
            "fetch" => await Site.FetchAsync(node),
            "edit" => await Site.EditAsync(node, clients),
            "rollback" => await Site.RollBackAsync(node, target),
            "restore" => await Site.RollBackAsync(node, target, RollbackFiles.Restore),
            "keep" => await Site.RollBackAsync(node, target, RollbackFiles.Keep),
            _ => throw new ArgumentException(words[1], nameof(words)),
        };
    }
}
