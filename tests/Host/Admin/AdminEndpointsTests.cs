using HaActors.Actors.Messages;
using HaActors.Host.Tests.Admin.Api;
using HaActors.Host.Tests.Admin.Management;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Admin;

/// <summary>Changes of <c>ha.admin</c> by reload.</summary>
public sealed class AdminEndpointsTests : IAsyncLifetime
{
    private readonly AdminNode _node = new();

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public ValueTask DisposeAsync() => _node.DisposeAsync();

    [Fact]
    public async Task Adding_a_login_by_reload_protects_the_status_pages_and_closes_open_live_update_streams()
    {
        using var live = await _node.SendAsync("GET /live", token: null);
        live.EnsureSuccessStatusCode();

        await _node.ReloadAsync("ha.admin.http.viewers = [\"a:b\"]");

        Assert.Equal(401, await _node.StatusAsync("GET /node.json", token: null));
        await live.Content.ReadAsStringAsync().WaitAsync(TimeSpan.FromSeconds(60));
    }

    [Fact]
    public async Task Reload_request_that_changes_the_http_port_still_gets_its_response()
    {
        var port = TestPorts.Next();
        _node.WriteConfig($"ha.admin.http.bind = \"127.0.0.1:{port}\"");

        Assert.True((await _node.JsonAsync("POST /v1/config/reload")).GetProperty("changed").GetBoolean());

        using var events = await _node.SendAsync("GET /v1/events/tail", port: port);
        Assert.Contains("by token admin", await events.Content.ReadAsStringAsync());
        await Assert.ThrowsAsync<HttpRequestException>(() => _node.StatusAsync("GET /alive"));
    }

    [Fact]
    public async Task Reload_command_that_changes_the_pbm_port_and_socket_still_gets_its_response()
    {
        var (port, file) = (TestPorts.Next(), $"{_node.PbmSocket}2");
        _node.WriteConfig($"ha.admin.pbm {{ port = {port}, socket = \"{file}\" }}");

        Assert.Equal(0, (await PbmNode.PbmAtAsync(_node.PbmSocket, "config", "reload")).Status);

        Assert.Equal(0, (await PbmNode.PbmAtAsync(file, "node", "show")).Status);
        Assert.Equal(0, (await PbmNode.PbmAtAsync($"127.0.0.1:{port}", "node", "show")).Status);
        Assert.False(File.Exists(_node.PbmSocket));
    }

    [Fact]
    public async Task Reload_keeps_all_previous_admin_settings_if_a_new_listener_cannot_bind()
    {
        var stats = Path.Combine(_node.Files.Folder, "stats.sock");
        var socket = $"ha.admin.haproxy-socket.bind = \"{stats}\"";
        Assert.Equal(200, await _node.StatusAsync("GET /v1/node"));

        var pages = $"ha.admin.http {{ bind = \"192.0.2.1:{_node.HttpPort}\", viewers = [\"guest:s3cret-word\"] }}";
        var result = await _node.ReloadAsync($"{socket}, {pages}");

        Assert.Contains("(ha.admin.http.bind)", result.Text);
        Assert.Equal((false, 1, false), (result.Ok, _node.Reloader.Current.Services.Revision, File.Exists(stats)));
        Assert.Equal(200, await _node.StatusAsync("GET /v1/node"));
        Assert.Equal((true, true), ((await _node.ReloadAsync(socket)).Ok, File.Exists(stats)));
    }

    [Fact]
    public async Task Rejected_reload_leaves_the_previous_api_tokens_in_effect()
    {
        _node.Reloader.Apply = _ => Task.FromResult(GuardianMessages.Reconfigured.Refused("busy"));

        Assert.False((await _node.ReloadAsync("ha.admin.http.tokens.user.level = admin")).Ok);

        Assert.Equal(403, await _node.StatusAsync("GET /v1/config", "user"));
    }
}
