using HaActors.Tests.Shared;

namespace HaActors.Import.Tests.Lists;

public sealed class ListImportTests : IDisposable
{
    private const string Frontend = "defaults\nmode http\nfrontend a\nbind *:80\n";

    private readonly TempFiles _files = new();

    public void Dispose() => _files.Dispose();

    [Theory]
    [InlineData("src -f FILE", "198.51.100.7/24", "127.9.9.9/255.0.0.0")]
    [InlineData("src -f FILE", "", "127.0.0.1")]
    [InlineData("src -f /dev/null -f FILE 192.0.2.1/24", "2001:DB8::1", "127.0.0.1")]
    [InlineData("src,map_ip(FILE) -m found", "192.0.2.1 a", "127.0.0.1 b")]
    [InlineData("hdr_ip(b) -f FILE", "192.0.2.0/24", "2001:db8::/32")]
    [InlineData("hdr_ip(b) -f FILE", "2001:db9::/32", "198.51.100.9/24")]
    [InlineData("path_reg -f FILE", "^/[[:digit:]]", "^/[[:alpha:]]")]
    [InlineData("path_dir -f FILE", "dmin\n/\nadmi", "/admin/")]
    [InlineData("hdr_dom(a) -i -f FILE", "ample.org", "EXAMPLE.org")]
    [InlineData("hdr(a),field(1,:),upper -M -f FILE", "a b", "WWW.EXAMPLE.ORG b")]
    public void Entry_that_is_added_after_the_import_takes_effect(string condition, string before, string added)
    {
        var file = _files.Write("list", before);
        var import = ImportRun.Of(haproxy: $"{Frontend}http-request deny if {{ {condition.Replace("FILE", file)} }}");
        Assert.Empty(import.Warnings);
        Assert.Contains("503", Send(import));

        File.AppendAllText(file, $"\n{added}");

        Assert.Contains("403", Send(import));
    }

    [Theory]
    [InlineData("1", "503")]
    [InlineData("-1", "403")]
    public void Address_at_a_position_of_a_header_is_compared_with_the_file(string position, string status)
    {
        var file = _files.Write("list", "");
        var import = ImportRun.Of(haproxy: $"{Frontend}http-request deny if {{ req.hdr_ip(x-forwarded-for,{position}) -f {file} }}");

        File.WriteAllText(file, "10.0.0.2");

        Assert.Contains(status, Send(import));
    }

    [Theory]
    [InlineData("map", "www")]
    [InlineData("map_end", "w")]
    public void Route_by_a_map_follows_its_file(string map, string key)
    {
        var file = _files.Write("map", "other x");
        var import = ImportRun.Of(haproxy: $"{Frontend}use_backend %[req.hdr(host),lower,{map}({file},x)]\n"
            + "backend x\nserver s 10.0.10.4:80\nbackend y\nserver s 10.0.10.5:80");
        Assert.StartsWith("x: ", Send(import));

        File.AppendAllText(file, $"\n{key} y");

        Assert.StartsWith("y: ", Send(import));
    }

    [Fact]
    [Trait("Tier", "Full")]
    public void List_that_is_larger_than_a_configuration_stays_a_file()
    {
        var file = _files.Write("list", string.Concat(Enumerable.Range(0, 5000).Select(i => $"/{i:D1000}\n")));

        Assert.Contains($"path -f {file}", ImportRun.Of(haproxy: $"{Frontend}http-request deny if {{ path -f {file} }}").Text);
    }

    [Fact]
    public void List_that_must_be_copied_is_reported()
    {
        var file = _files.Write("list", "www/admin");

        var import = ImportRun.Of(haproxy: $"{Frontend}http-request deny if {{ base_beg -f {file} }}");

        Assert.Contains($"[changes behaviour] {file}: its entries were copied", Assert.Single(import.Warnings));
    }

    private static string Send(ImportRun import)
    {
        using var proxy = new ImportedProxy(TestConfig.ReadValid(import.Text + TestConfig.Node).Services);
        const string headers = "A: www.example.org:80\r\nB: 2001:db8::1, 198.51.100.7:81\r\nX-Forwarded-For: 10.0.0.1, 10.0.0.2\r\n";
        return proxy.SendRequest("/x/admin/y", "HTTP/1.1 204 No Content\r\n\r\n", out _, headers);
    }
}
