using System.Collections.Immutable;
using System.Net;
using System.Text.RegularExpressions;
using HaActors.Config;
using HaActors.Config.Values;
using HaActors.Host.Cli.Setup;
using HaActors.Import;
using HaActors.Net.Model;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Cli.Setup;

public sealed class ImportInstallerTests : IDisposable
{
    private const string Keepalived =
        "vrrp_instance web {\nstate BACKUP\ninterface eth0\nvirtual_router_id 51\nvirtual_ipaddress { 10.0.0.100/24 }\n}\n";

    private const string Haproxy = "defaults\ntimeout client 9s\ntimeout server 9s\nlisten web\nbind *:80\nserver a 10.0.0.21:80\n";

    private static readonly Interfaces Machine =
        new(ImmutableDictionary<string, ImmutableArray<IpPrefix>>.Empty.Add("eth0", [new(IPAddress.Parse("10.0.0.12"), 24)]));

    private readonly TempFiles _files = new();
    private readonly StringWriter _printed = new();

    private string Config => Path.Combine(_files.Folder, "etc", "node.conf");

    public void Dispose()
    {
        _printed.Dispose();
        _files.Dispose();
    }

    [Fact]
    public void Installed_node_is_ready_to_invite_and_the_next_commands_are_printed()
    {
        Assert.Equal(0, Install(Haproxy));

        var settings = new HaConfigReader(Machine, "lb2").ReadFile(Config, revision: 1).Settings!;
        Assert.True(settings is { Cluster.Key: not null, Admin.Apply: not null, Services.Vips: [{ Home: "lb1" }] });
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(Config));
        Assert.Matches("(?s)disable --now keepalived haproxy.* mask .*haactors invite\nTo go back.* unmask ", $"{_printed}");
        Assert.Matches("\nVerdict: safe to switch.* not compared.*\n$", $"{_printed}");
    }

    [Fact]
    public void Earlier_file_is_kept()
    {
        _files.Write("etc/node.conf", "# earlier");

        Assert.Equal(0, Install(Haproxy));

        Assert.Equal("# earlier", File.ReadAllText(Assert.Single(Directory.GetFiles($"{_files.Folder}/etc", "*.before-import-*"))));
    }

    [Fact]
    public void Failed_strict_import_writes_nothing()
    {
        Assert.Equal(1, Install($"{Haproxy}future-keyword"));

        Assert.False(Directory.Exists(Path.GetDirectoryName(Config)));
        Assert.DoesNotContain("systemctl", $"{_printed}");
    }

    [Fact]
    public void Frontend_on_the_address_of_this_machine_needs_action()
    {
        Install(Haproxy.Replace("bind *:80", "bind 10.0.0.100:80,10.0.0.12:81"));

        Assert.Contains("[needs action] bind 10.0.0.12:81: this is the address of one machine", File.ReadAllText(Config));
        Assert.DoesNotContain("bind 10.0.0.100", File.ReadAllText(Config));
        Assert.Contains("10.0.0.12:81", $"{_printed}");
    }

    [Theory]
    [InlineData("tcp-request connection reject if { lua.bad }", "bind = [\"*:80\"]")]
    [InlineData("bind *:443 ssl crt /nowhere/site.pem", "/nowhere/site.pem")]
    public void Harmful_import_is_written_and_says_how_to_continue(string line, string expected)
    {
        Assert.Equal(1, Install(Haproxy + line, isStrict: false));

        Assert.Contains(expected, $"{_printed}");
        Assert.Matches("(?s)haactors check .*\nVerdict: do not switch yet", $"{_printed}");
        Assert.DoesNotMatch("is good|Next,|safe", $"{_printed}");
        Assert.Contains(expected, File.ReadAllText(Config));
    }

    [Fact]
    public void Cost_of_a_vip_without_a_proxy_is_shown()
    {
        Assert.Equal(0, Install(Haproxy.Replace("*:80", "127.0.0.1:80")));

        Assert.Contains("costs the fast takeover", $"{_printed}");
    }

    [Fact]
    public void Harmless_change_is_printed()
    {
        Assert.Equal(0, Install($"{Haproxy}timeout client-fin 1s", isStrict: false));

        Assert.Matches("(?s)timeout client-fin 1s: .*built-in differences.*safe to switch", $"{_printed}");
    }

    [Fact]
    public void Accepted_loss_covers_no_other()
    {
        Assert.Equal(1, Install($"{Haproxy}source 10.0.0.9", isStrict: false));
        var id = Regex.Match($"{_printed}", @"add: --accept (\w+)").Groups[1].Value;

        Assert.Equal(1, Install($"{Haproxy}future-keyword\nsource 10.0.0.9", isStrict: false, id));
        Assert.Equal(0, Install($"\n{Haproxy}source 10.0.0.9", isStrict: false, id));
        Assert.Contains("with the accepted losses", $"{_printed}");
        Assert.DoesNotContain("safe", $"{_printed}");
    }

    [Theory]
    [InlineData("listen other\nbind *:81", 1, 0)]
    [InlineData("global\nmaxconn 5", 1, 0)]
    [InlineData("defaults shared\ntimeout client 9s\noption forwardfor", 1, 0)]
    [InlineData("# empty", 0, 0)]
    [InlineData(Haproxy + "source 10.0.0.9", 0, 0)]
    [InlineData("listen renamed\nbind *:80", 0, 0)]
    [InlineData(Haproxy + "listen removed\nbind *:81", 0, 1)]
    public void File_of_the_running_haproxy_blocks_unless_a_copy_was_imported(string text, int blockers, int findings)
    {
        var imported = Translation.TryCreate(new(null, [_files.Write("copy.cfg", Haproxy)], null), Machine, _printed)!;
        var review = new MachineReview([], []);

        review.CompareFiles(Path.GetDirectoryName(_files.Write("conf.d/a.cfg", text))!, imported.Haproxy);

        Assert.Equal((blockers, findings), (review.Blockers.Count, review.Findings.Count));
    }

    private int Install(string haproxy, bool isStrict = true, params ImmutableArray<string> accepted)
    {
        var options = new ImportOptions(_files.Write("keepalived.conf", Keepalived), [_files.Write("haproxy.cfg", haproxy)], null)
        {
            IsStrict = isStrict,
            Accepted = accepted,
            Home = "lb1",
        };
        return new ImportInstaller(Config, Path.Combine(_files.Folder, "state"), _printed, _printed).Run(options, Machine, null);
    }
}
