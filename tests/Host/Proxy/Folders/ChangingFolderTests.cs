using System.Net;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Proxy.Folders;

/// <summary>After 900 ms, each response shows the folder as it is, whatever was requested before and while it changed.</summary>
[Trait("Tier", "Full")]
public sealed class ChangingFolderTests : WorkerTest
{
    private const int Rounds = 6, ChangesPerRound = 3;

    private static readonly string[] Folders = ["a", "b", "a/a", "a/b", "b/a", "a/b/a"];

    private static readonly string[] Paths =
        [.. from folder in Folders from name in new[] { "", "1", "2", "none", "none/1" } select $"{folder}/{name}"];

    // The keys of a backend, and its response for a path without a file.
    private static readonly (string Keys, string Missing)[] Kinds =
    [
        ("", "404"),
        ("fallback = start.html", "200 @/start.html"),
        ("clean-urls = on, not-found-page = start.html", "404 @/start.html"),
    ];

    private readonly HttpClient _client = new(new SocketsHttpHandler { UseProxy = false });

    public static TheoryData<int> Seeds => [.. TestSeeds.List("HA_FOLDER_SEEDS", 1)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task Created_renamed_and_deleted_folders_and_a_switched_root_show_in_time(int seed)
    {
        using var client = _client;
        var random = new Random(seed);
        List<Site> sites = [.. Enumerable.Range(0, 3 * Kinds.Length).Select(CreateSite)];
        Configure(string.Concat(sites.Select(site => $$"""
            ha.backends.s{{site.Number}} { root = "{{site.Root}}", {{site.Keys}} }
            ha.frontends.s{{site.Number}} { bind = "{{site.Endpoint}}", mode = http, backend = s{{site.Number}} }

            """)));
        HashSet<bool> wasFound = [];

        for (var round = 0; round < Rounds; round++)
        {
            foreach (var site in sites)
            {
                for (var change = 0; change < ChangesPerRound; change++)
                {
                    await Task.WhenAll(random.GetItems(Paths, 5).Select(path => ReadAsync(site, path)));
                    Change(site, random);
                }
            }

            // These requests find results of every age, and start refreshes.
            var expiry = Task.Delay(920);
            while (!expiry.IsCompleted)
            {
                await ReadAsync(sites[Random.Shared.Next(sites.Count)], Paths[Random.Shared.Next(Paths.Length)]);
                await Task.Delay(5);
            }

            foreach (var site in sites)
            {
                var expected = Paths.Select(path => $"{path}: {Expect(site, path)}").ToList();
                Assert.Equal(expected, await Task.WhenAll(Paths.Select(async path => $"{path}: {await ReadAsync(site, path)}")));
                wasFound.UnionWith(Folders.Select(folder => Directory.Exists($"{site.Root}/{folder}")));
            }
        }

        Assert.Equal(2, wasFound.Count);
    }

    private static string Expect(Site site, string path)
    {
        var file = $"{site.Root}/{path}{(path.EndsWith('/') ? "index.html" : "")}";
        return File.Exists(file) ? $"200 {File.ReadAllText(file)}" : site.Missing.Replace("@", new FileInfo(site.Root).LinkTarget);
    }

    private static void Change(Site site, Random random)
    {
        var folder = $"{site.Root}/{Folders[random.Next(Folders.Length)]}";
        var other = $"{site.Root}/{Folders[random.Next(Folders.Length)]}";
        var canMove = !Directory.Exists(other) && Directory.Exists(Path.GetDirectoryName(other)) && !other.StartsWith($"{folder}/");
        if (random.Next(6) == 0)
        {
            File.CreateSymbolicLink($"{site.Root}.next", new FileInfo(site.Root).LinkTarget == "blue" ? "green" : "blue");
            File.Delete(site.Root);
            Directory.Move($"{site.Root}.next", site.Root);
        }
        else if (!Directory.Exists(folder))
        {
            Directory.CreateDirectory(folder);
            foreach (var name in random.GetItems(["1", "2", "index.html"], 2))
                File.WriteAllText($"{folder}/{name}", $"@{random.Next()}");
        }
        else if (canMove)
        {
            Directory.Move(folder, other);
        }
        else
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private Site CreateSite(int number)
    {
        foreach (var release in new[] { "blue", "green" })
            Files.Write($"{number}/{release}/start.html", $"{release}/start.html");
        var root = File.CreateSymbolicLink($"{Files.Folder}/{number}/current", "blue").FullName;
        var kind = Kinds[number % Kinds.Length];
        return new Site(number, root, TestPorts.NextEndpoint(), kind.Keys, kind.Missing);
    }

    private async Task<string> ReadAsync(Site site, string path)
    {
        using var response = await _client.GetAsync($"http://{site.Endpoint}/{path}");
        var body = await response.Content.ReadAsStringAsync();
        var isFile = body.StartsWith('@') || body.EndsWith("start.html", StringComparison.Ordinal);
        return isFile ? $"{(int)response.StatusCode} {body}" : $"{(int)response.StatusCode}";
    }

    private sealed record Site(int Number, string Root, IPEndPoint Endpoint, string Keys, string Missing);
}
