using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using HaActors.Host.Cli;
using HaActors.Host.Tests.Manual;
using HaActors.Proxy.Scripts;

namespace HaActors.Host.Tests.Proxy.Scripts;

/// <summary>Runs the examples of the guide.</summary>
public sealed partial class ScriptManualTests : ScriptTest
{
    private const string Guide = "docs/web/scripts.md";
    private const string Key = "0123456789abcdef0123456789abcdef";

    [Theory]
    [InlineData("signed")]
    [InlineData("tenants")]
    [InlineData("moved")]
    [InlineData("mail")]
    public void Script_test_passes_the_written_examples(string name)
    {
        using var output = new StringWriter();

        var status = new ScriptCommand(output, output).Test(Files.Write("node.conf", Localize(name)), only: null);

        Assert.EndsWith("1 passed, 0 failed\n", output.ToString());
        Assert.Equal(0, status);
    }

    [Theory]
    [InlineData("/downloads/Annual%20Report.PDF", "", "report")]
    [InlineData("/downloads/Docs/", "", "index")]
    [InlineData("/downloads/app.js", "Accept-Encoding: gzip", "compressed")]
    [InlineData("/downloads/app.js.gz", "", "compressed")]
    public async Task Signed_URL_works_for_its_own_path_until_it_expires(string path, string header, string content)
    {
        Files.Write("downloads/Annual Report.PDF", "report");
        Files.Write("downloads/Docs/index.html", "index");
        Files.Write("downloads/app.js", "plain");
        Files.Write("downloads/app.js.gz", "compressed");
        Configure("", Localize("signed"));
        var expires = DateTimeOffset.UtcNow.ToUnixTimeSeconds() + 3600;

        Assert.Equal(content, (await GetAsync($"www.example.com{path}{Sign(path, expires)}", header)).Summary);
        Assert.Equal("410", (await GetAsync($"www.example.com{path}{Sign(path, 1)}", header)).Summary);
        Assert.Equal("403", (await GetAsync($"www.example.com{path}{Sign("/downloads/other", expires)}", header)).Summary);
        Assert.Equal("403", (await GetAsync($"www.example.com/%64{path[2..]}", header)).Summary);

        static string Sign(string path, long expires) => $"?expires={expires}&signature="
            + Convert.ToHexStringLower(HMACSHA256.HashData(Encoding.ASCII.GetBytes(Key), Encoding.ASCII.GetBytes($"{expires} {path}")));
    }

    [Fact]
    public async Task Tenant_reaches_its_shard()
    {
        Configure("", Localize("tenants").Replace("ha.frontends.www", "ha.frontends.sites-http").Replace("*:8000", $"{Endpoint}"));

        Assert.Equal(("A /", "B /"), ((await GetAsync("acme.example.com/")).Summary, (await GetAsync("new.example.com/")).Summary));
        Assert.Equal("acme", A.Requests.Single().Headers["X-Tenant"]);
    }

    [Fact]
    public async Task Visitor_keeps_its_group()
    {
        Configure("", Localize("groups"));

        var cookie = (await GetAsync("shop.example.com/"))["Set-Cookie"];
        Assert.Equal($"group={A.Requests.Single().Headers["X-Group"]}; Path=/", cookie);

        Assert.Equal("", (await GetAsync("shop.example.com/", "Cookie: group=b"))["Set-Cookie"]);
        Assert.Equal("b", A.Requests.Last().Headers["X-Group"]);
    }

    [Fact]
    public async Task Redirect_of_the_server_is_rewritten()
    {
        Configure("", Localize("moved"));

        Assert.Equal("https://old.example.com/a", (await GetAsync("old.example.com/?h=Location:http://intranet/a"))["Location"]);
    }

    [Fact]
    public async Task Quota_counts_points_and_adds_those_of_another_node()
    {
        Configure("", Localize("quota"));
        const string Write = "POST / HTTP/1.0\r\nHost: api.example.com\r\nContent-Length: 0\r\n\r\n";
        for (var i = 0; i < 49; i++)
            await SendAsync(Write);
        Assert.Equal("509", (await GetAsync("api.example.com/"))["X-Quota-Left"]);

        foreach (var batch in Plane.Limits.TakeChangedCounts().Where(each => !each.IsTracked).ToList())
            Assert.True(Plane.Limits.TryMergeCounts(batch with { Origin = batch.Origin + 1 }));

        Assert.Equal("8", (await SendAsync(Write))["X-Quota-Left"]);
        Assert.Equal(429, (await SendAsync(Write)).Status);
    }

    [Fact]
    public void Reference_and_type_definitions_have_exactly_the_functions()
    {
        var definitions = Definition().Matches(ManualPages.Read("packaging/lua/haactors.lua")).Select(match => match.Groups[1].Value);
        var documented = ManualPages.CodeSpans("docs/reference/scripts.md").Select(span => span.Split('(')[0]);

        Assert.Equal(ScriptCompiler.Functions.Order(), definitions.Order());
        Assert.Empty(ScriptCompiler.Functions.Except(documented));
    }

    [GeneratedRegex(@"function ha\.(\w+)")]
    private static partial Regex Definition();

    private string Localize(string name)
    {
        Files.Write($"{name}.lua", ManualPages.FindScript($"/etc/haactors/{name}.lua"));
        Files.Write("links.secret", $"{Key}\n");
        Files.Write("shards.map", "acme gold\n");
        Directory.CreateDirectory($"{Files.Folder}/downloads");
        return ManualPages.Blocks(Guide, "hocon").Single(block => block.Contains($"{name}.lua"))
            .Replace("/etc/haactors", Files.Folder).Replace("/srv", Files.Folder)
            .Replace("10.0.0.21:8080", $"{A.Endpoint}").Replace("10.0.0.22:8080", $"{B.Endpoint}");
    }
}
