using System.IO.Compression;
using System.Text;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Proxy.Folders;

/// <summary>No way to a file avoids the access keys of its path, and a valid login gets what the site would send without a guard.</summary>
public sealed class FolderGuardTests : SiteProxyTest
{
    private const string Session = "session=1";
    private const string Rewrite = "\"replace-path ^/docs/(.*) /\\\\1\"";

    public FolderGuardTests()
    {
        foreach (var name in GuardedFolder.Files)
        {
            var mark = GuardedFolder.MarkOf(name);
            var path = Files.Write($"www/{name}", mark);
            // Without compression, the mark is also readable in a download of the sibling.
            using var sibling = new GZipStream(File.Create($"{path}.gz"), CompressionLevel.NoCompression);
            sibling.Write(Encoding.ASCII.GetBytes(mark));
        }
    }

    public static TheoryData<int> Seeds => [.. TestSeeds.List("HA_GUARD_SEEDS", 2)];

    private string Root => $"{Files.Folder}/www";

    [Theory]
    [MemberData(nameof(Seeds))]
    [Trait("Tier", "Full")]
    public async Task Generated_sites_send_guarded_files_only_after_a_login(int seed)
    {
        await using var service = CreateLoginService();
        using var client = CreateClient();
        var random = new Random(seed);
        List<GuardedFolder> sites = [.. Enumerable.Range(0, 25).Select(_ => new GuardedFolder(random))];
        var text = string.Concat(sites.Select((site, i) => $"\"s{i}.test\" {{ {site.Text} }}\n\"o{i}.test\" {{ {site.OpenText} }}\n"));
        Configure(text.Replace("@ROOT", Root).Replace("@LOGIN", $"http://{service.Endpoint}/"));
        List<string> faults = [];
        var refusals = 0;
        var listings = 0;

        foreach (var (i, site) in sites.Index())
        {
            foreach (var target in site.ListTargets())
            {
                var acceptsGzip = random.Next(2) == 0;
                var anonymous = await FetchAsync(client, $"s{i}.test", target, acceptsGzip, logsIn: false);
                if (site.IsRevealedBy(anonymous.Body))
                    faults.Add($"{target} reveals {anonymous.Body} in {site.Text}");
                listings += anonymous.Body.Contains("<h1>Index of") ? 1 : 0;
                if (anonymous.Status is not (401 or 403))
                    continue;
                refusals++;
                var admitted = await FetchAsync(client, $"s{i}.test", target, acceptsGzip, logsIn: true);
                var open = await FetchAsync(client, $"o{i}.test", target, acceptsGzip, logsIn: false);
                if (site.HasLogin ? admitted != open : admitted.Status != 403)
                    faults.Add($"{target} gets {admitted.Status} after a login in {site.Text}");
            }
        }

        Assert.True(faults.Count == 0, $"{faults.Count} faults:\n{string.Join('\n', faults.Take(10))}");
        Assert.InRange(refusals, sites.Count, int.MaxValue);
        Assert.NotEqual(0, listings);
    }

    [Theory]
    [InlineData($"\"deny if {{ path /docs/admin.html }}\", {Rewrite}", 403)]
    [InlineData($"{Rewrite}, \"deny if {{ path /admin.html }}\"", 403)]
    [InlineData($"{Rewrite}, \"deny if {{ path /docs/admin.html }}\"", 200)]
    [InlineData("\"set-path /a%[path]\", \"deny if { path /a/docs/admin.html }\", \"replace-path ^/a/docs(.*) \\\\1\"", 403)]
    [InlineData($"\"deny if {{ path-end .html }} {{ hdr(host) a.test }}\", \"set-header Host b.test\", {Rewrite}", 403)]
    [InlineData($"\"set-header X-Ok 1\", \"deny if {{ path /docs/admin.html }} !{{ hdr(x-ok) 1 }}\", {Rewrite}", 200)]
    [InlineData($"\"set-var txn.p %[path]\", {Rewrite}, \"deny if {{ var(txn.p) /docs/admin.html }}\"", 403)]
    [InlineData("\"allow if { src 127.0.0.1 }\", \"deny if { path /docs/admin.html }\"", 404)]
    [InlineData($"\"basic-auth @USERS if {{ path /docs/admin.html }}\", \"del-header Authorization\", {Rewrite}", 401)]
    [InlineData($"\"basic-auth @USERS if {{ path-beg /docs }}\", \"del-header Authorization\", {Rewrite}", 401)]
    public async Task Written_rules_treat_both_names_of_a_page_alike(string rules, int status)
    {
        Start($"rules = [{rules}]");

        foreach (var url in new[] { "a.test/docs/admin.html", "a.test/docs/admin" })
        {
            Assert.Equal(status, await StatusAsync(url));
            Assert.Equal(status, await StatusAsync(url, "Authorization: Basic YWxpY2U6eA=="));
            Assert.Equal(status == 401 ? 200 : status, await StatusAsync(url, Alice));
        }
    }

    [Theory]
    [InlineData("\"deny if { path /admin }\"", 403, 403)]
    [InlineData("\"allow if { path /admin }\", \"deny\"", 200, 403)]
    public async Task Guard_for_the_short_name_covers_the_file_but_its_exception_does_not(string rules, int shortName, int fileName)
    {
        Start($"rules = [{rules}]");

        Assert.Equal((shortName, fileName), (await StatusAsync("a.test/admin"), await StatusAsync("a.test/admin.html")));
    }

    [Fact]
    public async Task Rule_of_the_frontend_covers_a_page_that_the_backend_rewrites()
    {
        Start($"rules = [{Rewrite}]", "ha.frontends.sites-http.rules = [\"deny if { path /docs/admin.html }\"]");

        Assert.Equal((403, 200), (await StatusAsync("a.test/docs/admin"), await StatusAsync("a.test/docs/open")));
    }

    [Fact]
    public async Task Each_login_rule_runs_once_and_a_second_one_still_applies()
    {
        await using var service = CreateLoginService();
        const string rules = "\"forward-auth login /first if { path-beg /docs }\", \"forward-auth login /second if { path-end .html }\"";
        Start($"rules = [{rules}, \"del-header Cookie\", {Rewrite}]", $"ha.backends.login.servers.a.address = \"{service.Endpoint}\"");

        Assert.Equal(200, await StatusAsync("a.test/docs/admin", $"Cookie: {Session}"));

        Assert.Equal(["GET /first", "GET /second"], service.Requests.Select(request => request.Line));
    }

    private static TestServer CreateLoginService() => new(context =>
    {
        context.Response.StatusCode = context.Request.Headers.Cookie == Session ? 200 : 401;
        return Task.CompletedTask;
    });

    private static HttpClient CreateClient() =>
        new(new SocketsHttpHandler { UseProxy = false, UseCookies = false, AllowAutoRedirect = false });

    private void Start(string keys, string more = "") => Configure($"\"a.test\" {{ root = \"{Root}\", clean-urls = on, {keys} }}", more);

    private async Task<(int Status, string Body)> FetchAsync(HttpClient client, string host, string target, bool acceptsGzip, bool logsIn)
    {
        var asWritten = new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true };
        using var request = new HttpRequestMessage(HttpMethod.Get, new Uri($"http://{Endpoint}{target}", asWritten));
        request.Headers.Host = host;
        request.Headers.Add("Accept-Encoding", acceptsGzip ? "gzip" : "identity");
        if (logsIn)
        {
            request.Headers.Add("Authorization", Alice["Authorization: ".Length..]);
            request.Headers.Add("Cookie", Session);
        }

        using var response = await client.SendAsync(request);
        var content = await response.Content.ReadAsStreamAsync();
        var isCompressed = response.Content.Headers.ContentEncoding.Count > 0;
        using var reader = new StreamReader(isCompressed ? new GZipStream(content, CompressionMode.Decompress) : content, Encoding.Latin1);
        return ((int)response.StatusCode, await reader.ReadToEndAsync());
    }
}
