using HaActors.Net.Model;

namespace HaActors.Import.Tests;

public sealed class HaproxyCacheTests
{
    private const string Use = "http-request cache-use pages\n";
    private const string Store = "http-response cache-store pages\n";

    [Theory]
    [InlineData("", Use + Store)]
    [InlineData(Use + Store, "")]
    [InlineData("filter cache pages\n" + Use, Store + "http-response set-header Cache-Control public")]
    public void Backend_gets_the_settings_of_the_cache_that_all_its_requests_use(string frontend, string backend)
    {
        var import = Import(frontend, backend, "total-max-size 200\nmax-object-size 10000\nmax-age 30\nprocess-vary on");

        Assert.Equal(new CacheSettings { MaxSize = 200 << 20, MaxObjectSize = 10000, MaxAge = TimeSpan.FromSeconds(30) }, CacheOf(import));
        Assert.Empty(import.Warnings);
        Assert.Contains(import.BuiltInDifferences, text => text.Contains("default-max-age"));
    }

    [Fact]
    public void Omitted_settings_get_the_defaults_of_haproxy() => Assert.Equal(
        new CacheSettings { MaxSize = 4 << 20, MaxObjectSize = 16 << 10, MaxAge = TimeSpan.FromMinutes(1) },
        CacheOf(Import("", Use + Store)));

    [Fact]
    public void Value_outside_the_range_is_reported() =>
        Assert.Contains("max-age 0", Assert.Single(Import("", Use + Store, "total-max-size 4\nmax-age 0").Warnings));

    [Fact]
    public void Statistics_page_gets_no_cache() => Assert.Equal(
        ["app"],
        Import(Use + Store + "stats uri /stats", "").AssertValid().Backends.Where(each => each.Http.Cache is not null).Select(b => b.Name));

    [Theory]
    [InlineData("", "http-request cache-use pages if { path_beg /static }\n" + Store, "condition")]
    [InlineData("", Use + "http-response cache-store pages if { status 200 }", "condition")]
    [InlineData("", "http-request allow if { path /me }\n" + Use + Store, "condition")]
    [InlineData("", Use, "both cache-use and cache-store")]
    [InlineData(Use + Store + "frontend other\nbind *:81\ndefault_backend app", "", "both cache-use and cache-store")]
    [InlineData(Use + Store, "http-response set-header Cache-Control private if { status 200 }", "changes Cache-Control")]
    [InlineData("", "http-request cache-use other\nhttp-response cache-store other", "not defined")]
    public void Backend_gets_no_cache_if_it_could_share_more_than_haproxy(string frontend, string backend, string reason)
    {
        var import = Import(frontend, backend);

        Assert.Null(CacheOf(import));
        Assert.Contains(import.Warnings, text => text.Contains("[changes behaviour]") && text.Contains(reason));
    }

    // Arrays compare by reference, and the import leaves the ignored cookies at their default.
    private static CacheSettings? CacheOf(ImportRun import) =>
        import.AssertValid().Backends.Single().Http.Cache is { } cache ? cache with { IgnoredCookies = [] } : null;

    private static ImportRun Import(string frontend, string backend, string cache = "total-max-size 4") => ImportRun.Of(haproxy: $"""
        defaults
        mode http
        cache pages
        {cache}
        frontend www
        bind *:80
        default_backend app
        {frontend}
        backend app
        server a 10.0.10.4:80
        {backend}
        """);
}
