using HaActors.Config;
using HaActors.Config.Values;

namespace HaActors.Import.Tests;

public sealed class OwnResponseTests
{
    [Theory]
    [InlineData("http-request deny")]
    [InlineData("http-request redirect location /a")]
    [InlineData("http-request return status 204")]
    public void Only_an_after_response_rule_changes_an_own_response(string rule)
    {
        var response = Send($"{rule}\nhttp-after-response set-header X-After 1\nhttp-response set-header X-Server 1", "/");

        Assert.Contains("\r\nX-After: 1\r\n", response);
        Assert.Contains("\r\nConnection: close\r\n", response);
        Assert.DoesNotContain("X-Server", response);
    }

    [Fact]
    public void Length_of_a_computed_body_counts_its_bytes() =>
        Assert.Contains("Content-Length: 6\r\n", Send("http-request return content-type text/plain lf-string \"é%[path]%%\\n\"", "/a"));

    [Fact]
    public void Client_cannot_add_a_header_to_a_computed_response() =>
        Assert.Contains("X-A: /%0d%0aB:1\r\n", Send("http-request return hdr X-A %[path,url_dec]", "/%0d%0aB:1"));

    [Fact]
    public void Computed_body_that_does_not_fit_gets_500() => Assert.StartsWith(
        "HTTP/1.1 500", Send("http-request return content-type a/b lf-string %[path]%[path]%[path]%[path]", "/" + new string('a', 7000)));

    [Theory]
    [InlineData("backends.b.rules = [\"always del-header A\"]", "only in response-rules")]
    [InlineData("backends.b.rules = [\"return 200 a/b lf-string %[unknown]\"]", "unknown")]
    [InlineData("backends.b.rules = [\"return 200 a/b file /a lf-hdr A %[path]\"]", "not available with a file")]
    [InlineData("sites.\"a.test\" { to = \"10.0.0.1:80\", response-rules = [\"always del-header A\"] }", "not available in a site")]
    public void Misplaced_word_is_an_error(string setting, string expected) => Assert.Contains(
        expected,
        string.Concat(new HaConfigReader(Interfaces.None, "h1").ReadText($"ha.{setting}{ImportSanitizer.PlaceholderNode}").Errors));

    private static string Send(string rules, string path)
    {
        using var proxy = new ImportedProxy(ImportRun.Of(haproxy: $"frontend web\nmode http\nbind *:80\n{rules}").AssertValid());
        proxy.SendRequest(path, "", out var response);
        return response;
    }
}
