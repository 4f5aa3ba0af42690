namespace HaActors.Import.Tests.Keepalived;

public sealed class PlainVipImportTests
{
    private const string Group = "vrrp_sync_group g {\ngroup {\nv1\nv2\n}\n}\n";

    [Fact]
    public void Vip_without_a_proxy_keeps_no_connections_and_the_import_names_the_cost()
    {
        var import = ImportRun.Of(Instance(1));

        Assert.Equal("v1", ListPlain(import));
        Assert.Contains("the fast takeover, drills and lossless upgrades", import.ErrorText);
    }

    [Theory]
    [InlineData(":80", "", "")]
    [InlineData("10.0.10.101:80", "", "v2 v3")]
    [InlineData("10.0.10.101:80", Group, "v3")]
    [InlineData("127.0.0.1:80", "", "v1 v2 v3")]
    public void Frontend_keeps_the_connections_of_its_vips_and_their_groups(string bind, string group, string plain) => Assert.Equal(
        plain, ListPlain(ImportRun.Of(group + Instance(1) + Instance(2) + Instance(3), $"listen a\nbind {bind}\nserver s 10.0.0.9:80\n")));

    [Fact]
    public void Virtual_server_counts_as_a_frontend() => Assert.Equal("v2", ListPlain(ImportRun.Of(
        Instance(1) + Instance(2) + "virtual_server 10.0.10.101 53 {\nlb_kind NAT\nprotocol UDP\nreal_server 10.0.0.9 53 {\n}\n}\n")));

    [Theory]
    [InlineData("vrrp_script t {\nscript \"/usr/bin/pgrep nginx\"\n}", "track_script", "v2")]
    [InlineData("vrrp_script t {\nscript \"killall -0 haproxy\"\n}", "track_script", "v2")]
    [InlineData("vrrp_track_process t {\nprocess haproxy\n}", "track_process", "v2")]
    [InlineData("vrrp_track_process t {\nprocess mysqld\n}", "track_process", "v1 v2")]
    public void Track_keeps_the_connections_only_if_it_watches_a_proxy(string track, string keyword, string plain) =>
        Assert.Equal(plain, ListPlain(ImportRun.Of($"{track}\n{Instance(1, $"{keyword} {{\nt\n}}")}{Instance(2)}")));

    [Theory]
    [InlineData("http", "", 3000)]
    [InlineData("http", "version 3\nadvert_int 0.1", 300)]
    [InlineData("http", "version 3\nadvert_int 1.5", 3000)]
    [InlineData("http", "advert_int 2", null)]
    [InlineData("tcp", "", null)]
    public void Web_clients_wait_no_longer_than_keepaliveds_timeout(string mode, string interval, int? milliseconds)
    {
        var import = ImportRun.Of(Instance(1, interval), $"listen a\nmode {mode}\nbind :80\nserver s 10.0.0.9:80\n");

        Assert.Equal(milliseconds, (int?)import.AssertValid().Node.HttpSilenceGrace?.TotalMilliseconds);
    }

    private static string ListPlain(ImportRun import) =>
        string.Join(' ', import.AssertValid().Vips.Where(vip => vip.DrainTimeout == TimeSpan.Zero).Select(vip => vip.Name));

    private static string Instance(int id, string more = "") => $"vrrp_instance v{id} {{\nstate MASTER\npriority 100\ninterface eth0\n"
        + $"virtual_router_id {id}\nvirtual_ipaddress {{ 10.0.10.10{id}/16 }}\n{more}\n}}\n";
}
