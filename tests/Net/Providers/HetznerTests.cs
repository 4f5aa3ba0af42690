using System.Diagnostics;
using System.Net;
using HaActors.Net.Model.Vips;
using HaActors.Net.Providers;

namespace HaActors.Net.Tests.Providers;

public sealed class HetznerTests : IDisposable
{
    private const string List = """{"floating_ips":[{"id":7,"ip":"203.0.113.7","server":null,"blocked":false}]}""";

    private static readonly IPAddress Address = IPAddress.Parse("203.0.113.7");

    private readonly string _tokenFile = Path.GetTempFileName();
    private readonly CallBudget _budget = new(100, TimeProvider.System);
    private readonly ScriptedApi _api = new();

    [Fact]
    public async Task Cloud_API_query_finds_an_IPv6_floating_IP_on_the_second_page_and_reads_its_blocked_flag()
    {
        var cloud = Create(
            ProviderType.HetznerCloud,
            (200, """{"floating_ips":[{"id":1,"ip":"203.0.113.1"}],"meta":{"pagination":{"next_page":2}}}"""),
            (200, """{"floating_ips":[{"id":8,"ip":"2001:db8::/64","server":12}]}"""),
            (200, """{"floating_ip":{"id":8,"server":11,"blocked":true}}"""));

        Assert.Equal(new RouteTarget("12"), await cloud.QueryAsync(IPAddress.Parse("2001:db8::1"), default));
        Assert.Equal(new RouteTarget("11", IsBlocked: true), await cloud.QueryAsync(IPAddress.Parse("2001:db8::1"), default));
        Assert.Equal(["GET /v1/floating_ips?per_page=50&page=2 Bearer a:b ", "GET /v1/floating_ips/8 Bearer a:b "], _api.Requests[1..]);
    }

    [Fact]
    public async Task Floating_IP_assignment_fails_if_the_asynchronous_Cloud_API_action_ends_in_an_error()
    {
        var cloud = Create(
            ProviderType.HetznerCloud,
            (200, List),
            (201, """{"action":{"id":5,"status":"running","error":null}}"""),
            (200, """{"action":{"id":5,"status":"error","error":{"code":"action_failed"}}}"""));
        await cloud.QueryAsync(Address, default);

        Assert.Contains("action_failed", await FailureOf(cloud.ClaimAsync(Address, default)));
        Assert.Equal("""POST /v1/floating_ips/7/actions/assign Bearer a:b {"server":11}""", _api.Requests[1]);
    }

    [Fact]
    public async Task Robot_API_request_to_route_a_failover_IP_succeeds_if_the_IP_is_already_routed()
    {
        var robot = Create(
            ProviderType.HetznerDedicated,
            (200, """{"failover":{"server_ip":"192.0.2.11","active_server_ip":"192.0.2.12"}}"""),
            (409, """{"error":{"code":"FAILOVER_ALREADY_ROUTED"}}"""));

        Assert.Equal(new RouteTarget("192.0.2.12"), await robot.QueryAsync(Address, default));
        await robot.ClaimAsync(Address, default);
        Assert.Equal("POST /v1/failover/203.0.113.7 Basic YTpi active_server_ip=11", _api.Requests[1]);
    }

    [Theory]
    [InlineData(409, """{"error":{"code":"FAILOVER_LOCKED","message":"a:b"}}""", "HTTP 409 FAILOVER_LOCKED", false)]
    [InlineData(403, """{"error":{"code":"RATE_LIMIT_EXCEEDED"}}""", "HTTP 403 RATE_LIMIT_EXCEEDED", true)]
    [InlineData(429, "", "HTTP 429", true)]
    [InlineData(502, """{"error":"a:b"}""", "HTTP 502", false)]
    [InlineData(200, "<html>", "the response is not a JSON object", false)]
    public async Task API_error_omits_the_response_text_and_a_rate_limit_error_pauses_all_calls(
        int status, string body, string error, bool pauses)
    {
        Assert.Equal(error, await FailureOf(Create(ProviderType.HetznerDedicated, (status, body)).ClaimAsync(Address, default)));
        Assert.Equal(pauses, !_budget.TryAcquire(isUrgent: true));
    }

    [Theory]
    [InlineData(ProviderType.HetznerDedicated, true)]
    [InlineData(ProviderType.HetznerCloud, false)]
    public async Task Rate_limit_of_queries_spares_claims_only_where_they_are_counted_separately(ProviderType type, bool mayClaim)
    {
        await FailureOf(Create(type, (429, "")).QueryAsync(Address, default));
        Assert.Equal((false, mayClaim), (_budget.TryAcquire(isUrgent: true), _budget.TryAcquire(isUrgent: true, isClaim: true)));
    }

    [Fact]
    public async Task Cloud_claim_uses_the_last_known_ID_after_a_failed_query()
    {
        var cloud = Create(ProviderType.HetznerCloud, (200, List), (503, ""), (201, """{"action":{"status":"success"}}"""));
        await cloud.QueryAsync(Address, default);
        await FailureOf(cloud.QueryAsync(Address, default));
        await cloud.ClaimAsync(Address, default);
        Assert.StartsWith("POST /v1/floating_ips/7/", _api.Requests[2]);
    }

    [Fact]
    public async Task Rejected_Robot_API_login_is_not_retried_until_the_credentials_file_changes()
    {
        var robot = Create(ProviderType.HetznerDedicated, (401, ""), (200, "{}"));
        await FailureOf(robot.ClaimAsync(Address, default));
        Assert.Contains(_tokenFile, await FailureOf(robot.ClaimAsync(Address, default)));
        Assert.Single(_api.Requests);

        File.WriteAllText(_tokenFile, "a:c");
        await robot.ClaimAsync(Address, default);
    }

    [Fact]
    public async Task Concurrent_Robot_API_queries_try_wrong_credentials_only_once()
    {
        var (robot, respond) = (Create(ProviderType.HetznerDedicated, (401, ""), (401, ""), (401, "")), new TaskCompletionSource());
        _api.MayRespond = respond.Task;
        var queries = Enumerable.Range(1, 3).Select(host => robot.QueryAsync(IPAddress.Parse($"203.0.113.{host}"), default)).ToList();
        respond.SetResult();

        await Task.WhenAll(queries.Select(FailureOf));
        Assert.Single(_api.Requests);
    }

    [Theory]
    [InlineData("")]
    [InlineData("one\ntwo")]
    public async Task Invalid_token_is_not_sent(string token)
    {
        var cloud = Create(ProviderType.HetznerCloud, (200, List));
        File.WriteAllText(_tokenFile, token);
        Assert.Equal($"{_tokenFile} must contain one line with the API token", await FailureOf(cloud.QueryAsync(Address, default)));
    }

    [Fact]
    public async Task Named_pipe_as_token_file_is_rejected_instead_of_blocking()
    {
        var cloud = Create(ProviderType.HetznerCloud);
        File.Delete(_tokenFile);
        using var mkfifo = Process.Start("mkfifo", [_tokenFile]);
        await mkfifo.WaitForExitAsync();

        var query = Task.Run(() => cloud.QueryAsync(Address, default)).WaitAsync(TimeSpan.FromMinutes(1));
        Assert.Contains("is a pipe", await FailureOf(query));
    }

    public void Dispose()
    {
        _api.Dispose();
        File.Delete(_tokenFile);
    }

    private static async Task<string> FailureOf(Task call) => (await Assert.ThrowsAsync<ProviderException>(() => call)).Message;

    private IAddressProvider Create(ProviderType type, params (int Status, string Body)[] responses)
    {
        File.WriteAllText(_tokenFile, "\uFEFFa:b\r\n");
        _api.Responses = responses;
        var settings = TestProvider.Settings with { Type = type, Url = "https://api.invalid/v1", TokenFile = _tokenFile };
        var api = new HetznerApi(settings, _budget, TimeProvider.System, new HttpClient(_api));
        return type == ProviderType.HetznerCloud
            ? new HetznerCloud(settings, api, _budget, TimeProvider.System)
            : new HetznerDedicated(settings, api);
    }

    /// <summary>Responds without a socket.</summary>
    private sealed class ScriptedApi : HttpMessageHandler
    {
        public (int Status, string Body)[] Responses { get; set; } = [];

        public List<string> Requests { get; } = [];

        public Task MayRespond { get; set; } = Task.CompletedTask;

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var (status, body) = Responses[Requests.Count];
            var content = request.Content is null ? "" : await request.Content.ReadAsStringAsync(cancellationToken);
            Requests.Add($"{request.Method} {request.RequestUri!.PathAndQuery} {request.Headers.Authorization} {content}");
            await MayRespond;
            return new((HttpStatusCode)status) { Content = new StringContent(body), Headers = { { "Retry-After", "600" } } };
        }
    }
}
