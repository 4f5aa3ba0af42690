namespace HaActors.Import.Tests;

public sealed class HaproxyRedirectTests
{
    private const string Site = "listen in\nmode http\nbind *:80\nserver a 10.0.10.4:80";

    [Theory]
    [InlineData(" redir http://b.test", "/a?b", "http://b.test/a?b")]
    [InlineData("\nredirect prefix / drop-query append-slash", "/a/b?c", "/a/b/")]
    [InlineData("\nredirect prefix /x drop-query append-slash", "/a/", "/x/a/")]
    [InlineData("\nredirect location /search?x=1 keep-query code 301", "/a?utm=b", "/search?x=1&utm=b")]
    [InlineData("\nredirect prefix /x keep-query", "/a?b", "/x/a?b")]
    public void Redirect_has_the_same_location_as_in_haproxy(string text, string path, string location)
    {
        var import = ImportRun.Of(haproxy: Site + text);
        using var proxy = new ImportedProxy(import.AssertValid());

        proxy.SendRequest(path, "HTTP/1.1 204 No Content\r\n\r\n", out var response);

        Assert.Contains($"Location: {location}\r\n", response);
        Assert.Empty(import.Warnings);
    }

    [Fact]
    public void Redir_of_only_some_servers_is_reported() => Assert.Contains(
        "redir /b: not imported", Assert.Single(ImportRun.Of(haproxy: Site + "\nserver b 10.0.10.5:80 redir /b").Warnings));
}
