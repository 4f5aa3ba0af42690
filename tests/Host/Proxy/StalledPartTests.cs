using System.Diagnostics;
using System.Net.Sockets;
using System.Threading.Channels;
using HaActors.Host.Worker;
using HaActors.Net.Model;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;
using HaActors.Tests.Shared;
using Microsoft.AspNetCore.Http;

namespace HaActors.Host.Tests.Proxy;

/// <summary>The node, the standby broker, the worker or the log's disk stops, and the other parts continue.</summary>
[Trait("Tier", "Full")]
public sealed class StalledPartTests : WorkerTest
{
    [Fact]
    public async Task Files_and_unix_sockets_are_served_during_an_upgrade()
    {
        var socket = Path.Combine(Files.Folder, "app.sock");
        await using var server = new TestServer(
            context => context.Response.WriteAsync("unix"), unixSocket: new UnixDomainSocketEndPoint(socket));
        Configure($$"""
            ha.frontends.www.rules = ["use-backend local if { path /local }"]
            ha.backends.local.servers.a.address = "unix:{{socket}}"
            ha.backends.site.root = "{{Path.GetDirectoryName(Files.Write("site/index.html", "page"))}}"
            """, backend: "site");
        await Poll.UntilAsync(() => Proxy.StandbyId is not null);
        // The standby may have started between two backends. It gets the other grants a moment later.
        await Task.Delay(1000);

        var handoff = Proxy.Detach();

        Assert.Equal("page", await GetAsync());
        Assert.Equal("unix", await GetAsync("/local"));
        Assert.Equal(Proxy.StandbyId, ProxyHandoff.FromJson(handoff.ToJson()).Standby!.Id);
        Assert.Contains(handoff.Standby!.Output, handoff.Descriptors);
    }

    [Fact]
    public async Task Standby_runs_only_while_it_is_needed_and_is_replaced_if_it_ends()
    {
        Configure();
        Assert.Null(Proxy.StandbyId);
        var root = Path.GetDirectoryName(Files.Write("site/index.html", "page"));
        Configure($"ha.backends.site.root = \"{root}\"", backend: "site");
        await Poll.UntilAsync(() => Proxy.StandbyId is not null);
        var first = Proxy.StandbyId!.Value;

        Signal("KILL", first);
        await Poll.UntilAsync(() => !Directory.Exists($"/proc/{first}"));

        Assert.Equal("page", await GetAsync());
        await Poll.UntilAsync(() => Proxy.StandbyId is { } id && id != first);
        var second = Proxy.StandbyId;
        Configure();
        await Poll.UntilAsync(() => !Directory.Exists($"/proc/{second}"));
    }

    [Fact]
    public async Task Worker_pushes_its_counters_and_so_does_its_replacement()
    {
        Configure();
        await GetAsync();
        await Poll.UntilAsync(() => Proxy.Counters.Frontends is [{ Total: 1 }]);

        await KillWorkerAsync();
        await RestartWorkerAsync();
        await GetAsync();

        await Poll.UntilAsync(() => Proxy.Counters.Frontends is [{ Total: 2 }]);
        Assert.NotNull(Proxy.TakeHealth());
    }

    [Fact]
    public async Task Stopped_worker_is_reported_and_gets_the_requests_when_it_continues()
    {
        var changes = Channel.CreateUnbounded<bool>();
        Configure();
        await GetAsync();
        var worker = Proxy.WorkerId!.Value;
        await Proxy.RefreshCountersAsync();
        Proxy.SilenceChanged += (_, isSilent) => changes.Writer.TryWrite(isSilent);

        await StopAsync(worker);
        Proxy.SetStopping(true);
        Task[] requests = [Proxy.KillSessionsAsync(new SessionFilter()), Proxy.CloseFrontendAsync("www")];
        Assert.DoesNotContain(requests, request => request.IsCompleted);
        Assert.Equal(1, Proxy.Counters.Frontends.Single().Total);
        Assert.True(await changes.Reader.ReadAsync().AsTask().WaitAsync(Patience));
        Signal("CONT", worker);

        Assert.False(await changes.Reader.ReadAsync().AsTask().WaitAsync(Patience));
        await Task.WhenAll(requests).WaitAsync(Patience);
        await AssertClosedAsync(Endpoint);
    }

    [Fact]
    public async Task Stopped_old_worker_delays_no_request_to_the_current_one()
    {
        Configure();
        var held = await BeginRequestAsync();
        await Poll.UntilAsync(() => Proxy.ReadCounters().Frontends.Single().Sessions == 1);
        var old = Proxy.WorkerId!.Value;
        Assert.Equal(SettleOutcome.Settled, await Proxy.SettleAsync());
        Configure("""ha.backends.other { source-client = true, servers.s1.address = "10.77.0.21:80" }""");

        await StopAsync(old);
        await Proxy.Silence.WaitAsync(Patience);
        var sessions = Proxy.ListSessionsAsync(new SessionFilter(), 10);
        Task[] commands = [Proxy.KillSessionsAsync(new SessionFilter(Backend: "other")), Proxy.ResetPeaksAsync()];
        Proxy.ConfigureLog(new AccessLog(Files.Write("first.log", ""), null, 1));
        var log = Files.Write("second.log", "");
        Proxy.ConfigureLog(new AccessLog(log, null, 1));
        await Proxy.RefreshCountersAsync();
        Assert.Equal(SettleOutcome.MayLag, await Proxy.SettleAsync());
        Assert.DoesNotContain(commands, command => command.IsCompleted);
        Signal("CONT", old);

        // If a request had waited, the old worker would have been killed first.
        Assert.Single(await sessions);
        await Proxy.ResetPeaksAsync();
        Assert.Equal("app", await EndRequestAsync(held));
        await Poll.UntilAsync(() => new FileInfo(log).Length > 0);
    }

    [Fact]
    public async Task Hung_log_disk_fails_only_the_reopening()
    {
        Needs.Fuse();
        var file = Files.Write("logs/access.log", "");
        Proxy.ConfigureLog(new AccessLog(file, null, 1));
        using var mount = new HungMount(Path.GetDirectoryName(file)!);

        var reopening = Task.Run(Proxy.ReopenLog);

        Assert.EndsWith("the disk does not respond", (await Assert.ThrowsAsync<IOException>(() => reopening.WaitAsync(Patience))).Message);
        Configure();
        Assert.Equal("app", await GetAsync());
    }

    [Fact]
    public async Task Map_on_a_hung_disk_fails_only_the_settings_that_name_it()
    {
        Needs.Fuse();
        var map = Files.Write("maps/notes.map", "a.example -noted");
        var backend = TestConfig.ReadValid(TestConfig.Node + $$"""
            ha.backends.app { servers = ["{{App.Endpoint}}"], rules = ["set-header X-Note %[host,map({{map}})]"] }
            ha.frontends.www { bind = "{{Endpoint}}", mode = http, backend = app }
            """).Services.Backends.Single();
        using var mount = new HungMount(Path.GetDirectoryName(map)!);

        var applying = Proxy.ApplyAsync(new([], [KeyValuePair.Create("app", new ServerPool(backend, []))], ClientLists.None));
        var error = await Assert.ThrowsAsync<ListenException>(() => applying.WaitAsync(Patience));

        Assert.Contains("the disk does not respond", error.Message);
        Configure();
        Assert.Equal("app", await GetAsync());
    }

    private static Task StopAsync(int process)
    {
        Signal("STOP", process);
        return Poll.UntilAsync(() =>
            Directory.GetDirectories($"/proc/{process}/task").All(task => File.ReadAllText($"{task}/stat").Contains(") T")));
    }

    private static void Signal(string name, int process)
    {
        using var kill = Process.Start("sh", ["-c", $"kill -{name} {process}"]);
        kill.WaitForExit();
    }
}
