using HaActors.Tests.Shared;

namespace HaActors.Import.Tests;

public sealed class HaproxyComputedNameTests
{
    private const string Ok = "HTTP/1.1 204 No Content\r\n\r\n";

    [Fact]
    public void Name_from_several_samples_stays_computed()
    {
        var import = Import("use_backend %[req.hdr(x-app)]_%[req.hdr(x-stage),lower]");
        using var proxy = new ImportedProxy(import.AssertValid());

        Assert.Contains("use-backend %[hdr(x-app)]_%[hdr(x-stage),lower]", import.Text);
        Assert.StartsWith("shop_test: ", proxy.SendRequest("/", Ok, out _, "X-App: shop\r\nX-Stage: TEST\r\n"));
        Assert.StartsWith("web: ", proxy.SendRequest("/", Ok, out _, "X-App: shop\r\n"));
    }

    [Theory]
    [InlineData("backend other\nserver a 10.0.10.6:80\nserver b 10.0.10.7:80\nuse-server b if { path /b }")]
    [InlineData("backend other.app\nserver a 10.0.10.6:80")]
    public void Name_is_expanded_if_the_import_generates_or_renames_a_backend(string more)
    {
        var import = Import("use_backend %[req.hdr(x-app)]", more);

        import.AssertValid();
        Assert.DoesNotContain("use-backend %[", import.Text);
    }

    [Theory]
    [InlineData("url_param(n) gt 100", "100", "5000")]
    [InlineData("url_param(n) -m int gt 100", "5000", "100")]
    [InlineData("url_param(n) -m int lt 1", "none", "1")]
    public void Comparison_keeps_its_meaning(string condition, string matching, string other)
    {
        using var proxy = new ImportedProxy(Import($"use_backend shop_test if {{ {condition} }}").AssertValid());

        Assert.StartsWith("shop_test: ", proxy.SendRequest($"/?n={matching}"));
        Assert.StartsWith("web: ", proxy.SendRequest($"/?n={other}"));
    }

    [Theory]
    [InlineData(0, "shop_test: ", "web: ")]
    [InlineData(70, "nobody: ", "nobody: ")]
    public void Route_by_map_ip_gives_its_default_only_to_addresses_or_is_closed(int moreBackends, string ofAddress, string ofText)
    {
        using var files = new TempFiles();
        var more = Enumerable.Range(0, moreBackends).Select(i => $"backend b{i}\nserver s 10.0.11.{i + 1}:80");
        var rule = $"use_backend %[req.cook(k),map_ip({files.Write("networks.map", "10.0.0.0/8 web")},shop_test)]";
        using var proxy = new ImportedProxy(Import(rule, string.Join('\n', more)).AssertValid());

        Assert.StartsWith(ofAddress, proxy.SendRequest("/", Ok, out _, "Cookie: k=192.0.2.1\r\n"));
        Assert.StartsWith(ofText, proxy.SendRequest("/", Ok, out _, "Cookie: k=abc\r\n"));
    }

    private static ImportRun Import(string rule, string more = "") => ImportRun.Of(haproxy: $"""
        defaults
        mode http
        frontend in
        bind *:80
        {rule}
        default_backend web
        backend web
        server a 10.0.10.4:80
        backend shop_test
        server b 10.0.10.5:80
        {more}
        """);
}
