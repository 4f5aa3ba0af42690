using System.Diagnostics;
using System.Net;
using HaActors.Host.Worker;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Proxy;

[Trait("Tier", "Full")]
public sealed class WorkerReplacementTests : WorkerTest
{
    [Fact]
    public async Task Client_waits_for_a_new_worker_that_has_the_settings_and_files_of_the_last_reload()
    {
        var map = Files.Write("notes.map", "a.example -applied");
        var rules = $"""ha.backends.app.rules = ["set-header X-Note %[host,map({map})]"]""";
        Configure(rules);
        Assert.Equal("app-applied", await GetAsync());
        await Poll.UntilAsync(() => Proxy.ReadCounters().Frontends.Single() is { Total: 1, Sessions: 0 });
        File.WriteAllText(map, "a.example -edited");

        await KillWorkerAsync();
        var waiting = await BeginRequestAsync();
        Assert.True(Proxy.ReadCounters().Frontends.Single().IsOpen);
        await RestartWorkerAsync();

        Assert.Equal("app-applied", await EndRequestAsync(waiting));
        Assert.Equal(2, Proxy.ReadCounters().Frontends.Single().Total);
        Configure(rules);
        Assert.Equal("app-edited", await GetAsync());
    }

    [Fact]
    public async Task New_worker_continues_with_the_rates_that_were_not_cleared()
    {
        Configure("""
            ha.frontends.www.limits.day { over = "src http-req-rate 9/1h", then = deny }
            ha.frontends.www.rules = ["track-src all 1h", "track paths 1h size 100 %[path]"]
            """);
        var hour = TimeSpan.FromHours(1);
        CounterSource[] sources = [new("day", hour, "www"), new("paths", hour, null, HasHashes: true), new("all", hour, null)];
        await GetAsync();
        await GetAsync();
        Assert.DoesNotContain(await Proxy.Limits.TakeChangedCountsAsync(), batch => batch.Frontend != "www");
        await Proxy.AskAsync(new ProxyQuery.ClearTable([sources[2]], null, [], ClearsAll: true));

        await KillWorkerAsync();
        await RestartWorkerAsync();
        await GetAsync();

        var counts = await Proxy.AskAsync(new ProxyQuery.ReadClientCounts([.. sources], Key: null));
        Assert.Equal([3, 3, 1], counts.Select(count => count.Rate));
    }

    [Fact]
    public async Task New_worker_has_the_bans_and_the_changes_that_were_made_without_a_worker()
    {
        var added = TestPorts.NextEndpoint();
        Configure();
        await KillWorkerAsync();
        Configure($$"""ha.frontends.added { bind = "{{added}}", mode = http, backend = app }""");
        await Proxy.CloseFrontendAsync("www");
        Proxy.Guard.Bans.Set(new(IPNetwork.Parse("192.0.2.0/24"), long.MaxValue));

        await RestartWorkerAsync();

        Assert.Equal("app", await GetAsync(endpoint: added));
        await AssertClosedAsync(Endpoint);
        var route = await Proxy.AskAsync(
            new ProxyQuery.TraceRoute(new("added", IPAddress.Parse("192.0.2.1"), added, "", "GET / HTTP/1.1\r\nHost: a\r\n\r\n")));
        Assert.Contains(route, step => step.Text.Contains("banned"));
    }

    [Fact]
    public async Task Removed_frontends_and_backends_leave_the_counters_of_ended_workers_and_the_grants()
    {
        var other = TestPorts.NextEndpoint();
        Configure($$"""
            ha.backends.site.root = "{{Path.GetDirectoryName(Files.Write("site/index.html", "page"))}}"
            ha.frontends.other { bind = "{{other}}", mode = http, backend = site }
            """);
        Assert.Equal("page", await GetAsync(endpoint: other));
        Assert.Equal(2, Proxy.ReadCounters().Backends.Length);
        await KillWorkerAsync();
        await RestartWorkerAsync();

        Configure();

        Assert.True(Proxy.ReadCounters() is { Frontends: [{ Frontend: "www" }], Backends: [{ Backend: "app" }] });
        await AssertClosedAsync(other);
        Assert.Empty(Proxy.Detach().Grants.Folders);
    }

    [Fact]
    public async Task Frontend_that_cannot_open_a_new_endpoint_keeps_its_old_endpoint_and_rules()
    {
        Configure();

        Assert.Throws<ListenException>(() => Configure("""ha.frontends.www.rules = ["set-header X-Note 2"]""", endpoint: App.Endpoint));

        Assert.Equal("app", await GetAsync());
    }

    [Fact]
    public async Task Worker_that_ends_while_it_loads_rejects_the_configuration()
    {
        Configure();
        await Proxy.PingAsync();
        using var worker = Process.GetProcessById(Proxy.WorkerId!.Value);
        using (var stop = Process.Start("sh", ["-c", $"kill -STOP {worker.Id}"]))
            await stop.WaitForExitAsync();
        var reload = Task.Run(() => Configure("""ha.frontends.www.rules = ["set-header X-Note 2"]"""));
        await Poll.UntilAsync(() => Proxy.OpenSteps == 3 && Proxy.Silence.IsCompleted);

        worker.Kill();

        Assert.Contains("while it loaded the configuration", (await Assert.ThrowsAsync<ListenException>(() => reload)).Message);
        await Poll.UntilAsync(() => Proxy.Worker.Failure is not null);
        Proxy.Worker.Restart();
        Assert.Equal("app", await GetAsync());
    }

    [Fact]
    public async Task Reload_without_a_worker_is_confirmed_by_a_new_one()
    {
        Configure();
        await KillWorkerAsync();
        var tls = new TlsBindSettings([new("broken.pem", "", [], "") { Pem = new("", "") }], [], TlsVersion.Tls12, null, false);

        Assert.Throws<ListenException>(() => Proxy.OpenFrontend(Proxy.Configuration!.Frontends[0] with { Tls = tls }));

        Assert.Equal("app", await GetAsync());
    }

    [Fact]
    public async Task Frontend_opens_without_an_optional_endpoint_that_is_in_use()
    {
        Configure();
        var free = TestPorts.NextEndpoint();

        Proxy.OpenFrontend(new FrontendSettings("other", [free, App.Endpoint], "app", 10, new(Patience, Patience, Patience))
        {
            OptionalBinds = [App.Endpoint],
        });

        Assert.Equal("app", await GetAsync(endpoint: free));
    }

    [Fact]
    public async Task Reload_that_needs_a_capability_replaces_the_worker_without_losing_a_session_or_a_stick_entry()
    {
        const string sticky = "ha.backends.app.stick = \"on src\"\n";
        Configure(sticky);
        await GetAsync();
        var open = await BeginRequestAsync();
        await Poll.UntilAsync(() => Proxy.ReadCounters().Frontends.Single() is { Total: 2, Sessions: 1 });
        var first = Proxy.WorkerId;

        Configure(sticky + """ha.backends.other { source-client = true, servers.s1.address = "10.77.0.21:80" }""");

        Assert.NotEqual(first, Proxy.WorkerId);
        Assert.Equal("s1", Assert.Single((await Proxy.ReadStickEntriesAsync("app", StickCursor.Start, 10)).Entries).Server);
        var other = await BeginRequestAsync();
        await Poll.UntilAsync(() => Proxy.ReadCounters().Frontends.Single().Sessions == 2);
        var sessions = await Proxy.ListSessionsAsync(new SessionFilter(), 10);
        Assert.Equal(1, await Proxy.KillSessionsAsync(new SessionFilter(sessions[1].Id)));
        other.Dispose();
        Assert.Equal("app", await EndRequestAsync(open));
        await Poll.UntilAsync(() => Proxy.ReadCounters().Frontends.Single().Total == 3 && Proxy.RetiredWorkers == 0);
    }

    [Theory]
    [InlineData("echo cannot run; exit 1", "it failed: cannot run")]
    [InlineData(@"printf '\2\0\0\0\0\0\0\0{}' >&3; read line", "it sent an invalid reply to Start")]
    [InlineData(@"printf '\377\377\377\177\0\0\0\0' >&3; read line", "it sent an invalid reply to Start (a message has")]
    public async Task Program_that_is_no_worker_fails_the_start(string script, string reason)
    {
        using var proxy = new WorkerProxy(Options with { Command = ["/bin/sh", "-c", script] }, new TestLogger(_ => { }));

        var error = await Assert.ThrowsAsync<WorkerStartException>(() => proxy.Started.WaitAsync(Patience));

        Assert.StartsWith($"the worker cannot start: {reason}", error.Message);
        Assert.Empty(proxy.ReadCounters().Frontends);
    }

    [Fact]
    public async Task Settings_that_the_worker_rejects_change_nothing()
    {
        var other = TestPorts.NextEndpoint();
        Configure();
        var tls = new TlsBindSettings([new("broken.pem", "", [], "") { Pem = new("", "") }], [], TlsVersion.Tls12, null, false);
        var broken = new FrontendSettings("www", [other], "app", 10, new(Patience, Patience, Patience)) { Tls = tls };

        Assert.Contains("broken.pem", Assert.Throws<ListenException>(() => Proxy.OpenFrontend(broken)).Message);

        await AssertClosedAsync(other);
        await KillWorkerAsync();
        await RestartWorkerAsync();
        Assert.Equal("app", await GetAsync());
    }
}
