using System.Net;

namespace HaActors.Host.Tests.Proxy;

[Trait("Tier", "Full")]
public sealed class LookupBatchTests : WorkerTest
{
    [Fact]
    public async Task Concurrent_streams_get_their_own_files_before_and_after_a_change()
    {
        // Some fit into a reply, some do not fit together, and some are never kept in memory.
        int[] lengths = [0, 100, 60_000, 60_000, 70_000, 300_000];
        var texts = Enumerable.Range(0, 60).Select(i => new string((char)('A' + i), lengths[i % lengths.Length])).ToArray();
        foreach (var (i, text) in texts.Index())
            Files.Write($"www/{i}", text);
        Configure($"ha.backends.site.root = \"{Files.Folder}/www\"", backend: "site");
        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false })
        {
            DefaultRequestVersion = HttpVersion.Version20,
            DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };

        await CompareAsync();
        Files.Write("www/1", texts[1] = new string('1', 100));
        File.Delete($"{Files.Folder}/www/2");
        texts[2] = "NotFound";
        await CompareAsync();

        async Task CompareAsync()
        {
            // The files settle, and the stored results expire.
            await Task.Delay(1100);
            Assert.Equal(texts, await Task.WhenAll(texts.Select((_, i) => ReadAsync(i))));
        }

        async Task<string> ReadAsync(int number)
        {
            using var response = await client.GetAsync($"http://{Endpoint}/{number}");
            return response.IsSuccessStatusCode ? await response.Content.ReadAsStringAsync() : $"{response.StatusCode}";
        }
    }
}
