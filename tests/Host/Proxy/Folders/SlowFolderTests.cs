using System.Diagnostics;
using System.Net.Sockets;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Proxy.Folders;

/// <summary>The bounds of docs/contributing/file-request.md. The time to recover is measured in operations of the disk.</summary>
[Trait("Tier", "Full")]
public sealed class SlowFolderTests : WorkerTest
{
    private const int Waves = 12, ClientsPerWave = 50;
    private const int Slow = 200, Recovered = 30;

    // Eight threads in each of the worker and the broker, and two waves whose batches began while a thread was free.
    private const int MaxOpenFiles = 16 + (2 * ClientsPerWave);

    private static readonly (int Lookups, int Reads)[] Faults = [(0, SlowMount.Hangs), (SlowMount.Hangs, 0), (0, Slow), (Slow, 0)];

    // In a batch, kept in memory, and read for each response.
    private static readonly int[] Lengths = [2_000, 100_000, 300_000];

    public static TheoryData<int> Seeds => [.. TestSeeds.List("HA_DISK_SEEDS", Faults.Length)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task Clients_that_leave_a_slow_folder_cost_little_and_do_not_delay_its_recovery(int seed)
    {
        var random = new Random(seed);
        var fault = Faults[seed % Faults.Length];
        var length = Lengths[random.Next(Lengths.Length)];
        var resetShare = random.Next(3) / 2.0;
        using var mount = await StartAsync(length);
        var memory = ReadWorkerMemory();
        var mostOpen = 0;

        mount.Set(fault.Lookups, fault.Reads);
        for (var wave = 0; wave < Waves; wave++)
        {
            var clients = await SendAsync(Enumerable.Range(0, ClientsPerWave).Select(_ => random.Next(10, 10_000)));
            Assert.Equal("local", await GetAsync("/local"));
            await Task.Delay(50);
            mostOpen = Math.Max(mostOpen, mount.Counts.OpenFiles);
            foreach (var client in clients)
                Leave(client, resets: random.NextDouble() < resetShare);
        }

        var growth = ReadWorkerMemory() - memory;
        var before = mount.Set(fault.Lookups == 0 ? 0 : Recovered, fault.Reads == 0 ? 0 : Recovered);
        Assert.Equal(length, (await GetAsync("/1")).Length);
        var operations = mount.Counts.Operations - before.Operations;

        var seen = $"{fault}, {length} bytes: {mostOpen} open files, {growth >> 20} MB more, {operations} operations until a response";
        // Eight threads complete this many operations in a second.
        Assert.True(mostOpen <= MaxOpenFiles && growth < 64 << 20 && operations < 8 * 1000 / Recovered, seen);
        mount.Set(0, 0);
        await Poll.UntilAsync(() => mount.Counts.OpenFiles == 0);
    }

    [Fact]
    public async Task Simultaneous_requests_for_one_file_share_a_few_lookups()
    {
        using var mount = await StartAsync(100_000);
        var before = mount.Set(0, Slow);

        var responses = await Task.WhenAll((await SendAsync(Enumerable.Repeat(1, 100))).Select(ReadToEndAsync));

        Assert.All(responses, response => Assert.EndsWith($"\n{new string('x', 100_000)}", response, StringComparison.Ordinal));
        Assert.InRange(mount.Counts.Opens - before.Opens, 1, 20);
    }

    [Fact]
    public async Task Hung_listings_delay_no_file()
    {
        using var mount = await StartAsync(2_000, "ha.backends.remote.listing = on, ha.frontends.www.path-matching = raw");

        // Without normalization, each of these URLs has its own page. They outnumber the folder's threads.
        var listings = await Task.WhenAll(Enumerable.Range(1, 20).Select(slashes => BeginRequestAsync(new string('/', slashes))));
        foreach (var client in listings)
            client.GetStream().Write("\r\n"u8);

        for (var file = 1; file <= 20; file++)
            Assert.Equal(2_000, (await GetAsync($"/{file}")).Length);
        Assert.All(listings, client => Assert.Equal(0, client.Available));
        Array.ForEach(listings, client => client.Dispose());
    }

    private static void Leave(TcpClient client, bool resets)
    {
        if (resets)
            client.Client.Close(timeout: 0);
        client.Dispose();
    }

    private static async Task<string> ReadToEndAsync(TcpClient client)
    {
        using (client)
            return await new StreamReader(client.GetStream()).ReadToEndAsync().WaitAsync(Patience);
    }

    private async Task<SlowMount> StartAsync(int fileLength, string more = "")
    {
        Needs.Fuse();
        var remote = Directory.CreateDirectory($"{Files.Folder}/remote").FullName;
        Configure($$"""
            ha.frontends.www.rules = ["use-backend local if { path /local }"]
            ha.backends.local.root = "{{Path.GetDirectoryName(Files.Write("local/local", "local"))}}"
            ha.backends.remote.root = "{{remote}}"
            {{more}}
            """, backend: "remote");
        Assert.Equal("local", await GetAsync("/local"));
        return new SlowMount(remote, fileLength);
    }

    /// <summary>Completes the requests together, once all clients are connected.</summary>
    private async Task<TcpClient[]> SendAsync(IEnumerable<int> files)
    {
        var clients = await Task.WhenAll(files.Select(file => BeginRequestAsync($"/{file}")));
        foreach (var client in clients)
            client.GetStream().Write("\r\n"u8);
        return clients;
    }

    private long ReadWorkerMemory()
    {
        using var worker = Process.GetProcessById(Proxy.WorkerId!.Value);
        return worker.WorkingSet64;
    }
}
