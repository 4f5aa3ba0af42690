namespace HaActors.Host.Tests.Proxy.GeoIp;

[Trait("Tier", "Full")]
public sealed class GeoIpWorkerTests : WorkerTest
{
    [Fact]
    public async Task Worker_and_its_successor_get_the_last_good_file()
    {
        var file = Path.Combine(Files.Folder, "test.mmdb");
        await File.WriteAllBytesAsync(file, TestDatabase.Create("DE"));
        Configure($$"""
            ha.clients { country-file = "{{file}}", trusted-proxies = [127.0.0.1] }
            ha.frontends.www.rules = ["set-header X-Note %[country]"]
            """);
        Assert.Equal("appDE", await GetCountryAsync());

        await ReplaceAsync(TestDatabase.Create("FR"));
        Assert.Equal("appFR", await GetCountryAsync());
        await ReplaceAsync(TestDatabase.Create("AT")[..^20]);
        await KillWorkerAsync();
        await RestartWorkerAsync();
        Assert.Equal("appFR", await GetCountryAsync());

        async Task ReplaceAsync(byte[] content)
        {
            await File.WriteAllBytesAsync($"{file}.new", content);
            File.Move($"{file}.new", file, overwrite: true);
            await Proxy.GeoIp.RefreshAsync();
        }
    }

    private async Task<string> GetCountryAsync()
    {
        var client = await BeginRequestAsync();
        await client.GetStream().WriteAsync("X-Forwarded-For: 192.0.2.1\r\n"u8.ToArray());
        return await EndRequestAsync(client);
    }
}
