using System.Diagnostics;
using System.Net.Sockets;
using System.Threading.Channels;
using HaActors.Host.Worker;
using Microsoft.AspNetCore.Http;

namespace HaActors.Host.Tests.Proxy;

/// <summary>The node, the standby broker, the worker or the log's disk stops, and the other parts continue.</summary>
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
        await UntilAsync(() => Proxy.StandbyId is not null);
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
        await UntilAsync(() => Proxy.StandbyId is not null);
        var first = Proxy.StandbyId!.Value;

        Signal("KILL", first);
        await UntilAsync(() => !Directory.Exists($"/proc/{first}"));

        Assert.Equal("page", await GetAsync());
        await UntilAsync(() => Proxy.StandbyId is { } id && id != first);
        var second = Proxy.StandbyId;
        Configure("ha.backends.site.rules = [\"deny\"]");
        await UntilAsync(() => !Directory.Exists($"/proc/{second}"));
    }

    [Fact]
    public async Task Stopped_worker_is_reported_and_queries_do_not_wait_for_it()
    {
        var changes = Channel.CreateUnbounded<bool>();
        Configure();
        await GetAsync();
        var worker = Proxy.WorkerId!.Value;
        var before = Proxy.ReadCounters();
        Proxy.SilenceChanged += (_, isSilent) => changes.Writer.TryWrite(isSilent);

        Signal("STOP", worker);
        await UntilAsync(() =>
            Directory.GetDirectories($"/proc/{worker}/task").All(task => File.ReadAllText($"{task}/stat").Contains(") T")));
        var during = Proxy.ReadCounters();
        Signal("CONT", worker);

        Assert.Same(before, during);
        Assert.True(await changes.Reader.ReadAsync().AsTask().WaitAsync(Patience));
        Assert.False(await changes.Reader.ReadAsync().AsTask().WaitAsync(Patience));
        Assert.Equal("app", await GetAsync());
    }

    [SkippableFact]
    public async Task Hung_log_disk_fails_only_the_reopening()
    {
        Skip.IfNot(HungMount.IsAvailable, "needs root and FUSE");
        var file = Files.Write("logs/access.log", "");
        Proxy.ConfigureLog(new AccessLog(file, null, 1));
        using var mount = new HungMount(Path.GetDirectoryName(file)!);

        var reopening = Task.Run(Proxy.ReopenLog);

        Assert.EndsWith("the disk does not respond", (await Assert.ThrowsAsync<IOException>(() => reopening.WaitAsync(Patience))).Message);
        Configure();
        Assert.Equal("app", await GetAsync());
    }

    private static void Signal(string name, int process)
    {
        using var kill = Process.Start("sh", ["-c", $"kill -{name} {process}"]);
        kill.WaitForExit();
    }
}
