using HaActors.Tests.Shared;

namespace HaActors.Import.Tests.Lists;

/// <summary>What imported rules do with the values and defaults of maps.</summary>
public sealed class MapValueTests : IDisposable
{
    private const string Ok = "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n";

    private readonly TempFiles _files = new();

    public void Dispose() => _files.Dispose();

    [Theory]
    [InlineData("%[path,map(FILE)]", "/old", "", "web: GET /new?a=1 HTTP/1.1")]
    [InlineData("%[path,map(FILE)]", "/old?b=2", "", "web: GET /new?a=1&b=2 HTTP/1.1")]
    [InlineData("%[path,map(FILE)]", "/plain?b=2", "", "web: GET /new?b=2 HTTP/1.1")]
    [InlineData("%[path,map(FILE)]%[hdr(x)]", "/old", "X: &admin=1\r\n", "web: GET /new?a=1%26admin=1 HTTP/1.1")]
    [InlineData("/%[hdr(x)]%[path,map(FILE)]", "/old", "X: ?admin=1\r\n", "HTTP/1.1 500")]
    public void Only_a_map_may_start_the_query_of_a_path(string path, string target, string headers, string expected)
    {
        using var proxy = new ImportedProxy(Import($"http-request set-path {path}").AssertValid());

        Assert.StartsWith(expected, proxy.SendRequest(target, Ok, out _, headers));
    }

    [Fact]
    public void Mapped_query_in_a_variable_is_refused() => Assert.Contains(
        "its map has values with ?",
        Assert.Single(Import("http-request set-var(txn.p) path,map(FILE)\nhttp-request set-path %[var(txn.p)]").Warnings));

    [Theory]
    [InlineData("hdr(x),lower,map(FILE,other)", "/", "", "/x")]
    [InlineData("hdr(x),lower,map(FILE,other)", "/", "X:\r\n", "/xother")]
    [InlineData("hdr(x),lower,map(FILE,other)", "/", "X: KEY\r\n", "/xvalue")]
    [InlineData("hdr(x),iif(yes,no)", "/", "", "/x")]
    [InlineData("url_param(p),map(FILE,other)", "/", "", "/x")]
    [InlineData("url_param(p),map(FILE,other)", "/?p=", "", "/xother?p=")]
    [InlineData("url_param(p),map(FILE,other)", "/?p", "", "/x?p")]
    [InlineData("url_param(p),map(FILE,other)", "/?p&p=key", "", "/xvalue?p&p=key")]
    [InlineData("hdr(x),field(2,-),map(FILE,other)", "/", "X: a\r\n", "/x")]
    [InlineData("hdr(x),field(2,-),map(FILE,other)", "/", "X: a-\r\n", "/xother")]
    [InlineData("path,field(3,/),map(FILE,other)", "/a", "", "/x")]
    [InlineData("path,field(3,/),map(FILE,other)", "/a/key", "", "/xvalue")]
    [InlineData("path,map(FILE),map(FILE,other)", "/a", "", "/x")]
    [InlineData("path,map(FILE),map(FILE,other)", "/plain", "", "/xother")]
    public void Missing_value_gets_no_default(string sample, string target, string headers, string expected)
    {
        using var proxy = new ImportedProxy(Import($"http-request set-path /x%[{sample}]").AssertValid());

        Assert.Equal($"web: GET {expected} HTTP/1.1", proxy.SendRequest(target, Ok, out _, headers));
    }

    [Theory]
    [InlineData("2.6.12", true)]
    [InlineData("2.6.16", false)]
    [InlineData("2.8.4", true)]
    [InlineData("3.0.11", false)]
    [InlineData(null, false)]
    public void Missing_word_is_a_value_only_if_it_is_one_in_the_installed_HAProxy(string? version, bool isValue)
    {
        var import = Import(
            """
            http-request set-path /x%[hdr(x),word(2,-),map(FILE,default)]
            use_backend %[hdr(x),word(2,-),map(FILE,other)]
            backend other
            mode http
            server b 10.0.10.5:80
            """,
            version is null ? null : new Version(version));
        using var proxy = new ImportedProxy(import.AssertValid());

        const string WithValue = "other: GET /xdefault HTTP/1.1";
        Assert.Empty(import.Warnings);
        Assert.Equal(WithValue, proxy.SendRequest("/", Ok, out _, "X: a-b\r\n"));
        Assert.Equal(isValue ? WithValue : "web: GET /x HTTP/1.1", proxy.SendRequest("/", Ok, out _, "X: a\r\n"));
    }

    [Theory]
    [InlineData("map")]
    [InlineData("map_reg")]
    public void Request_without_the_header_does_not_take_the_default_route_of_a_map(string map)
    {
        var import = Import($"use_backend %[hdr(x),{map}(FILE,other)]\nbackend other\nmode http\nserver b 10.0.10.5:80");
        using var proxy = new ImportedProxy(import.AssertValid());

        Assert.StartsWith("web: ", proxy.SendRequest("/"));
        Assert.StartsWith("other: ", proxy.SendRequest("/", Ok, out _, "X: unknown\r\n"));
    }

    [Theory]
    [InlineData("hdr_sub(user-agent) -i", true)]
    [InlineData("hdr_sub(user-agent) -M", false)]
    public void Trailing_space_in_a_list_is_only_reported(string test, bool isReported)
    {
        var list = _files.Write("agents", "# bots \r\none\r\nwebmon \r\n  \r\n");

        var import = Import($"http-request deny if {{ {test} -f {list} }}");

        var warning = $"[needs action] {list}: a node ignores the trailing spaces in line 3.";
        Assert.Equal(isReported, import.ErrorText.Contains(warning, StringComparison.Ordinal));
        Assert.Contains($"-f {list}", import.Text);
    }

    private ImportRun Import(string lines, Version? version = null) => ImportRun.Of(
        haproxy: "listen web\nmode http\nbind *:80\nserver a 10.0.10.4:80\n"
            + lines.Replace("FILE", _files.Write("map", "/old /new?a=1\n/plain /new\nkey value")),
        machine: new(version));
}
