using System.Text.RegularExpressions;
using HaActors.Host.Tests.Manual;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Proxy;

/// <summary>Sends requests through the manual's recipes that have more than one route.</summary>
public sealed partial class RecipeTests : SiteProxyTest
{
    /// <param name="port">The server on this port is B, and all others are A.</param>
    [Theory]
    [InlineData("tools", 1880, "/tree = A /tree", "/flows/comms = B /comms")]
    [InlineData("django", 8000, "/admin/ = B /admin/", "/static/a.css = file")]
    [InlineData("netbox", 8001, "/api/ = B /api/", "/static/a.css = file")]
    [InlineData("odoo", 8072, "/web = A /web", "/websocket?v=1 = B /websocket?v=1")]
    [InlineData("keycloak", 8080, "/realms/a = B /realms/a", "/admin/ = 403", "/realms/../admin/ = 403", "/metrics = 403")]
    [InlineData("vault", 8000, "/api/sync = B /api/sync", "/admin = 403")]
    [InlineData("mastodon", 4000, "/@a = A /@a", "/a.css = file", "/system/a.css = file", "/api/v1/streaming = B /api/v1/streaming")]
    [InlineData("matrix", 8008, "/_matrix/a%2Fb//%21c = B /_matrix/a%2Fb//%21c", "/_synapse/admin/v1 = 404")]
    [InlineData("cloud", 80, "/index.php = B /index.php", "/.well-known/caldav = 308 /remote.php/dav/")]
    public async Task Request_reaches_the_part_of_the_application_that_serves_it(string name, int port, params string[] results)
    {
        var host = $"{name}.example.com";
        var root = Path.GetDirectoryName(Files.Write("www/a.css", "file"))!;
        Files.Write("www/system/a.css", "file");
        File.SetUnixFileMode(Files.Folder, File.GetUnixFileMode(root));
        var recipe = ManualPages.Blocks("docs/web/recipes.md", "hocon").First(block => block.Contains($"\"{host}\""));
        recipe = Servers().Replace(recipe, match => $"{(match.Groups[1].Value == $"{port}" ? B : A).Endpoint}");
        if (recipe.Contains(":8448"))
            recipe += $"ha.frontends.sites-http-8448.bind = \"{TestPorts.NextEndpoint()}\"";
        Configure("", FolderPath().Replace(recipe, root));

        foreach (var result in results.Select(result => result.Split(" = ")))
            Assert.Equal(result[1], (await GetAsync(host + result[0])).Summary);
    }

    /// <summary>Matches one address, or the two of a list.</summary>
    [GeneratedRegex(@"10\.0\.0\.\d+:(\d+)("", ""[\d.:]+)?")]
    private static partial Regex Servers();

    [GeneratedRegex("/srv/[a-z/]+")]
    private static partial Regex FolderPath();
}
