using System.Text.RegularExpressions;
using HaActors.Host.Tests.Manual;
using HaActors.Proxy.Listings;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Proxy.Downloads;

/// <summary>Copies the guide's mirror with real clients.</summary>
[Trait("Tier", "Full")]
public sealed class ListingClientTests : DownloadTest
{
    [Fact]
    public async Task Lftp_reads_each_size_and_date_of_a_large_folder()
    {
        Needs.Program("lftp", "lftp");
        string[] names = [.. Enumerable.Range(0, ListingPage.MaxTableRows).Select(number => $"a {number}"), new string('x', 100)];
        Write("1234567", names);
        foreach (var name in names)
            File.SetLastWriteTimeUtc($"{Root}/{name}", new DateTime(2001, 9, 9, 12, 0, 0, DateTimeKind.Utc));
        Configure(Expand("\"127.0.0.1\" { root = \"@DIR/www\", listing = on }"));

        var output = await RunAsync("lftp", "-c", $"set http:proxy ''; open http://{Endpoint}/; ls");

        var listed = Regex.Matches(output, @" 7 +2001-09-09 12:00 +(.+)").Select(match => match.Groups[1].Value);
        Assert.Equal(names.Order(StringComparer.Ordinal), listed);
    }

    [Theory]
    [InlineData("wget", "--no-proxy", "-q", "-r", "-np", "-nH", "-R", "index.html*", "-P", "@DIR/copy", "@URL/releases/")]
    [InlineData("lftp", "-c", "set http:proxy ''; open @URL/; mirror releases @DIR/copy/releases")]
    public async Task Client_copies_every_visible_file(string program, params string[] arguments)
    {
        Needs.Program(program, program);
        string[] names = [".treeinfo", "50%.txt", "a b/c#d?.txt", "libstdc++6_1:2~rc1.deb", "org.eclipse.php.core.jar"];
        Create([.. names.Append(".env").Select(name => $"releases/{name}")]);
        using var ca = new TestCa();
        var issued = ca.Issue("a.test");
        var example = ManualPages.Blocks("docs/web/mirrors.md", "hocon").Single().Replace("/srv/mirror", Root);
        Configure("", example.Replace("mirror.example.com", "127.0.0.1") + $$"""
            ha.site-defaults { https = on, certificate = "{{issued.Certificate}}", key = "{{issued.Key}}" }
            ha.frontends.sites-https.bind = "{{TlsEndpoint}}"
            """);

        await RunAsync(program, [.. arguments.Select(argument => Expand(argument).Replace("@URL", $"http://{Endpoint}"))]);

        var copies = Directory.GetFiles($"{Files.Folder}/copy", "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal);
        Assert.Equal(names.Select(name => $"releases/{name}"), copies.Select(File.ReadAllText));
    }
}
