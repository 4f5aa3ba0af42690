namespace HaActors.Actors.Tests.Traffic.Backends;

/// <summary>Generates what happens to three Galera servers and a pair of nodes. The states are those of <see cref="GaleraTest"/>.</summary>
internal static class GaleraSequence
{
    // A, B and C are the servers in a random order.
    private static readonly string[] Episodes =
    [
        "A=falling A=silent A=dead A=catching-up A=rising",
        "A=cut-off A=catching-up",
        "A=desynced wait A=catching-up A=rising",
        "A=desynced A=silent wait",
        "A=stalled A=rising",
        "A=stalled A=blocked A=rising",
        "B=desynced C=dead A=stalled A=blocked B=synced",
        "B=idle A=stalled A=full wait",
        "B=ahead A=stalled A=full wait",
        "A=full wait A=full-and-cut-off",
        "B=dead B=silent A=desynced wait",
        "B=dead B=silent A=rsync",
        "B=dead B=silent A=idle-rsync wait",
        "B=dead B=silent wait wait A=rsync",
        "B=dead B=silent wait wait wait A=rsync",
        "B=dead B=synced A=idle-rsync A=rsync",
        "A=drain wait A=ready",
        "A=maint B=cut-off A=ready",
        "split A=silent A=dead A=synced join",
        "split A=silent wait A=synced join",
        "A=falling B=falling C=falling A=silent B=silent C=silent B=synced wait",
        "A=desynced upgrade",
    ];

    /// <summary>Returns the steps of each episode. Consecutive seeds begin with each kind in turn, on the first writer.</summary>
    public static IEnumerable<string[]> Generate(int seed)
    {
        var random = new Random(seed);
        string[] servers = ["s1", "s2", "s3"];
        random.Shuffle(servers.AsSpan(1));
        foreach (var episode in random.GetItems(Episodes, 2).Prepend(Episodes[seed % Episodes.Length]))
        {
            yield return [.. episode.Replace("A", servers[0]).Replace("B", servers[1]).Replace("C", servers[2]).Split(' '), "heal"];
            random.Shuffle(servers);
        }
    }
}
