using HaActors.Actors.Messages;
using HaActors.Config;
using HaActors.Host.Admin.Api;
using Microsoft.OpenApi;

namespace HaActors.Host.Tests.Admin.Api;

public sealed class RestApiTests : IAsyncLifetime
{
    private const string Drain = """POST /v1/node/drain {"node":"h2"}""";

    private readonly AdminNode _node = new();

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public ValueTask DisposeAsync() => _node.DisposeAsync();

    [Fact]
    public async Task Every_command_requires_a_token_with_a_sufficient_access_level()
    {
        foreach (var operation in HaActors.Host.Admin.Management.Palettes.All.Select(command => new ApiOperation(command)))
        {
            // The unknown parameter stops an authorized request before it runs.
            var line = $"{operation.Method} {operation.Path}?unknown=1";
            Assert.Equal(401, await _node.StatusAsync(line, token: null));
            foreach (var level in new[] { PbmLevel.User, PbmLevel.Operator, PbmLevel.Admin })
                Assert.Equal(level < operation.Command.Level ? 403 : 400, await _node.StatusAsync(line, $"{level}".ToLowerInvariant()));
        }
    }

    [Fact]
    public async Task Token_for_deployments_reads_the_state_and_changes_only_servers_drains_bans_and_the_cache()
    {
        await _node.ReloadAsync("ha.admin.http.tokens.admin.level = deploy");
        List<string> permitted = [];
        foreach (var operation in HaActors.Host.Admin.Management.Palettes.All.Select(command => new ApiOperation(command)))
        {
            var status = await _node.StatusAsync($"{operation.Method} {operation.Path}?unknown=1", "admin");
            if (operation.Command.Level == PbmLevel.User)
                Assert.Equal(400, status);
            else if (status != 403)
                permitted.Add($"{operation.Command}");
        }

        Assert.Equal(
            "ban add, ban remove, ban show, cache purge, lb set-server, node drain, node undrain, server canary, server drain, "
            + "server undrain",
            string.Join(", ", permitted.Order(StringComparer.Ordinal)));
    }

    [Fact]
    public async Task Api_returns_401_for_status_page_credentials_and_for_a_wrong_token()
    {
        await _node.ReloadAsync("ha.admin.http.auth = [\"a:b\"]");

        Assert.Equal(200, await _node.StatusAsync("GET /node.json", null, headers: ("Authorization", "Basic YTpi")));
        Assert.Equal(401, await _node.StatusAsync(Drain, null, headers: ("Authorization", "Basic YTpi")));
        Assert.Equal(401, await _node.StatusAsync(Drain, "wrong"));
        Assert.Empty(_node.Commands);
    }

    [Theory]
    [InlineData("POST /v1/node/drain", 400, "node: must be given")]
    [InlineData("POST /v1/node/drain [1]", 400, "JSON object")]
    [InlineData("POST /v1/node/drain node=h2", 400, "JSON object")]
    [InlineData("""POST /v1/node/drain {"node":"h2","wait":1}""", 400, "wait: must be true or false")]
    [InlineData("""POST /v1/node/drain?node=h1 {"node":"h2"}""", 400, "only once")]
    [InlineData("""POST /v1/lb/set-server {"backend":"app","server":"","state":"maint"}""", 400, "server: must not be empty")]
    [InlineData("""POST /v1/lb/set-server {"backend":"app","server":null,"state":"maint"}""", 400, "server: must be a string")]
    [InlineData("GET /v1/nothing", 404, "/v1/openapi.json")]
    [InlineData("GET /v1/node/drain?node=h2", 405, "POST")]
    [InlineData("POST /v1/vip/move?vip=x&node=h2", 422, "no such VIP")]
    [InlineData("GET /v1/events/stream?last=x", 422, "last")]
    [InlineData("GET /v1/vip", 503, "rejoining")]
    public async Task Invalid_request_returns_an_application_problem_json_response(string request, int status, string detail)
    {
        using var response = await _node.SendAsync(request);

        Assert.Equal((status, "application/problem+json"), ((int)response.StatusCode, response.Content.Headers.ContentType!.MediaType));
        var problem = (await response.Content.ReadFromJsonAsync<ProblemResponse>())!;
        Assert.Equal(status, problem.Status);
        Assert.Contains(detail, problem.Detail);
        Assert.Empty(_node.Commands);
    }

    [Fact]
    public async Task Only_one_of_several_concurrent_requests_with_the_same_ETag_succeeds()
    {
        using var read = await _node.SendAsync("GET /v1/node");

        var statuses = await Task.WhenAll(
            Enumerable.Range(0, 4).Select(_ => _node.StatusAsync(Drain, headers: ("If-Match", read.Headers.ETag!.Tag))));

        Assert.Equal([200, 412, 412, 412], statuses.Order());
        Assert.Equal(new AdminMessages.DrainNode("h2", true), Assert.Single(_node.Commands));
    }

    [Fact]
    public async Task Event_stream_shows_which_token_made_a_change_and_closes_when_the_subscriber_token_is_revoked()
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        using var stream = await _node.SendAsync("GET /v1/events/stream", "user");
        await using var events = System.Net.ServerSentEvents.SseParser.Create(await stream.Content.ReadAsStreamAsync())
            .EnumerateAsync(timeout.Token).GetAsyncEnumerator();

        await _node.JsonAsync(Drain);
        Assert.True(await events.MoveNextAsync());
        Assert.Contains("\"text\":\"done, by token admin from 127.0.0.1\"", events.Current.Data);

        await _node.ReloadAsync("ha.admin.http.tokens.user = null");
        Assert.False(await events.MoveNextAsync());
        Assert.Equal(401, await _node.StatusAsync("GET /v1/node", "user"));
    }

    [Fact]
    public async Task OpenApi_document_is_valid_and_covers_every_command()
    {
        var (document, diagnostic) = OpenApiDocument.Parse($"{await _node.JsonAsync("GET /v1/openapi.json")}", "json");

        Assert.Empty(diagnostic!.Errors.Concat(diagnostic.Warnings).Concat(document!.Validate(ValidationRuleSet.GetDefaultRuleSet())));
        var operations = document!.Paths.Values.SelectMany(path => path.Operations!.Values, (_, operation) => operation.OperationId);
        Assert.Equal(HaActors.Host.Admin.Management.Palettes.All.Count + 1, operations.Distinct().Count());
    }

    [Theory]
    [InlineData("ci { secret = hunter2, level = admin }", "ci.secret")]
    [InlineData("ci = hunter2", "ci")]
    [InlineData("ci.secret = hunter2-0123456789abcdef", "ci.level")]
    [InlineData("user.secret = hunter2-0123456789abcdef, admin.secret = hunter2-0123456789abcdef", "admin")]
    public async Task Invalid_token_configuration_is_rejected_without_showing_the_secret(string tokens, string key)
    {
        var result = await _node.ReloadAsync($"ha.admin.http.tokens {{ {tokens} }}");

        Assert.False(result.Ok);
        Assert.Contains($"ha.admin.http.tokens.{key}", result.Text);
        Assert.DoesNotContain("hunter2", result.Text);
        Assert.DoesNotContain(AdminNode.SecretOf("admin"), $"{await _node.JsonAsync("GET /v1/config")}");
    }
}
