namespace HaActors.Import.Tests;

/// <summary>The configuration reader accepts the output of an import, whatever the input was.</summary>
public sealed class ImportSanitizerTests
{
    [Fact]
    public void References_are_updated_when_a_name_is_sanitized()
    {
        var import = ImportRun.Of(haproxy: """
            frontend www.example.com
                mode http
                bind *:80
                acl dead nbsrv(app.v1) lt 1
                acl and path /x
                http-request deny if dead and
                default_backend app.v1
            backend app.v1
                server web01.lan 10.0.10.4:80 check
                server web02.lan 10.0.10.5:80 track web01.lan
            listen other
                bind *:81
                server s1 10.0.10.4:81 track app.v1/web01.lan
            """);
        import.AssertValid();

        Assert.Empty(import.Warnings);
        Assert.Contains("acls { dead = \"nbsrv(app-v1) lt 1\", acl-and = \"path /x\" }", import.Text);
        Assert.Equal(3, import.Text.Split("app-v1/web01-lan").Length);
    }

    [Fact]
    public void Invalid_value_is_omitted_and_reported_with_its_line()
    {
        var import = ImportRun.Of(haproxy: """
            frontend www
                mode http
                bind *:80
                http-request deny if { path /a }
                use_backend old if { path /old }
                default_backend app
            backend app
                server s1 10.0.10.4:80 check rise 0
            backend old
                server s1 abns@old
            """);
        import.AssertValid();

        Assert.Collection(
            import.Warnings,
            warning => Assert.StartsWith("haproxy.cfg:9: [cosmetic] backend old: not imported", warning),
            warning =>
                Assert.Matches(@"^haproxy.cfg:7: \[changes behaviour\] ha.backends.app.check.rise = 0: .*: not imported", warning),
            warning => Assert.StartsWith("haproxy.cfg:10: [changes behaviour] server s1 abns@old: not imported", warning));
    }

    [Fact]
    public void Entry_with_two_errors_is_removed_without_its_siblings()
    {
        var root = new HoconBlock();
        var vips = root.GetOrAddBlock("ha").GetOrAddBlock("vips");
        vips.GetOrAddBlock("incomplete").Set("preempt", "false");
        vips.GetOrAddBlock("web").Set("id", "51");
        vips.GetOrAddBlock("web").SetList("addresses", ["10.0.10.9/32"]);

        ImportSanitizer.RemoveInvalidSettings(root, new ImportWarnings());

        Assert.Equal(["web"], root.GetOrAddBlock("ha").GetOrAddBlock("vips").Keys);
    }

    [Fact]
    public void Frontend_with_an_unsupported_deny_rule_binds_to_loopback()
    {
        var import = ImportRun.Of(
            haproxy: "listen www\n mode http\n bind *:80\n acl re path_reg ^/(?!health)\n http-request deny if re\n"
                + " server s1 10.0.10.4:80\n");

        Assert.Equal("127.0.0.1:80", Assert.Single(Assert.Single(import.AssertValid().Frontends).Binds).ToString());
        Assert.Equal(
            "haproxy.cfg:5: [changes behaviour] http-request deny if re: path_reg ^/(?!health): "
            + "a node's regular expressions have .NET's syntax without lookaround and backreferences. "
            + $"{ClosedFrontend.Notice} After a switch, frontend www refuses every client.",
            Assert.Single(import.Warnings));
    }

    [Fact]
    public void Empty_script_or_test_command_is_omitted_with_a_warning()
    {
        var tracked = ImportRun.Of(
            keepalived: "vrrp_script s {\n script\n}\nvrrp_instance V {\n virtual_router_id 51\n virtual_ipaddress {\n  10.0.10.9/24\n }\n"
                + " track_script {\n  s\n }\n}\n");
        Assert.Equal(0, tracked.Status);
        Assert.Contains(tracked.Warnings, warning => warning.Contains("must be the absolute path of a program", StringComparison.Ordinal));

        var tested = ImportRun.Of(hfm: "web {\n test = []\n}\n");
        Assert.Equal(0, tested.Status);
        Assert.Contains(tested.Warnings, warning => warning.StartsWith("hfm.conf:", StringComparison.Ordinal));
    }

    [Fact]
    public void Path_to_a_nonexistent_file_is_kept_in_the_imported_configuration() =>
        Assert.Contains(
            "/nowhere/site.pem",
            ImportRun.Of(haproxy: "listen www\n bind *:443 ssl crt /nowhere/site.pem\n server s1 10.0.10.4:80\n").Text);
}
