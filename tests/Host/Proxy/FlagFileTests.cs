namespace HaActors.Host.Tests.Proxy;

public sealed class FlagFileTests : WorkerTest
{
    [Fact]
    public async Task Flag_applies_from_the_first_request_survives_the_worker_and_follows_its_file()
    {
        var flag = Files.Write("maintenance", "");
        Configure($"ha.backends.app.rules = [\"return 503 text/plain closed if {{ file-exists {flag} }}\"]");
        Assert.Equal("closed", await GetAsync());
        await KillWorkerAsync();
        await RestartWorkerAsync();
        Assert.Equal("closed", await GetAsync());

        File.Delete(flag);
        await WaitForAsync("app");
        File.WriteAllText(flag, "");
        await WaitForAsync("closed");
    }

    private async Task WaitForAsync(string body)
    {
        using var deadline = new CancellationTokenSource(Patience);
        while (await GetAsync() != body)
            await Task.Delay(50, deadline.Token);
    }
}
