using System.Collections.Immutable;
using System.Net;
using HaActors.Config;
using HaActors.Config.Credentials;
using HaActors.Config.Syntax;
using HaActors.Config.Values;
using HaActors.Host.Cli.Joining;
using HaActors.Import;
using HaActors.Net.Model;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Joining;

/// <summary>What a join takes from the machine and from its old files.</summary>
public sealed class JoiningMachineTests : IDisposable
{
    private const string Keepalived = "vrrp_instance VI_1 {\ninterface ens4\nvirtual_router_id 51\nvirtual_ipaddress { 192.0.2.9/32 }\n"
        + "notify_master \"/bin/true one\"\n}\n";

    private const string Shared = "ha.vips.web { id = 51, protocol = vrrp2, advert-interval = 1s, addresses = [\"192.0.2.9/32\"] }\n";

    private const string Web = "listen web\nbind *:80\nserver a 10.0.0.21:80 check\n";

    private static readonly Interfaces Machine = new(ImmutableDictionary<string, ImmutableArray<IpPrefix>>.Empty
        .Add("ens3", [new(IPAddress.Parse("10.0.0.11"), 24)]).Add("ens4", [new(IPAddress.Parse("10.0.1.11"), 24)]));

    private readonly TempFiles _files = new();

    public void Dispose() => _files.Dispose();

    [Theory]
    [InlineData("10.0.0.100/24", null)]
    [InlineData("10.0.1.100/24", "ens4")]
    [InlineData("10.0.2.100/24", "eth0")]
    public void Vip_takes_the_interface_in_its_subnet_and_omits_that_of_the_node(string address, string? expected)
    {
        const string Local = "ha.vips.web.interface = eth0\n";
        var cluster = Parse($"{Local}ha.vips.web.addresses = [\"{address}\"]");

        var adapted = Parse(new MachineKeys(cluster, Machine, "ens3", old: null).Adapt(Local));

        Assert.Equal(expected, (adapted.Find(["ha", "vips", "web", "interface"]) as ConfigScalar)?.Text);
    }

    [Fact]
    public void Local_keys_keep_the_values_of_the_old_file()
    {
        const string Local = "ha.node.local-keys = [\"ha.vips.web.notify-master\"]\n"
            + "ha.vips.web { interface = eth0, notify-master = [\"/bin/true\", two] }\n";
        var cluster = Parse(Shared + Local);

        var adapted = new MachineKeys(cluster, Machine, "ens3", FindOld(cluster).CompareWith(cluster)).Adapt(Local);

        Assert.Matches("(?s)\"ens4\".*\"one\"", adapted);
        Assert.DoesNotMatch("eth0|two", adapted);
    }

    [Theory]
    [InlineData("one", false)]
    [InlineData("two", true)]
    public void Other_notify_argument_is_named(string argument, bool differs)
    {
        var cluster = Parse($"{Shared}ha.vips.web.notify-master = [\"/bin/true\", {argument}]");
        var blockers = FindOld(cluster).Report(cluster, [], TextWriter.Null);

        Assert.Equal(differs ? 1 : 0, blockers.Count);
        Assert.All(blockers, blocker => Assert.Contains("\"one\"", blocker.Text));
    }

    [Theory]
    [InlineData(true, "ens3")]
    [InlineData(false, "lo")]
    public void Only_a_joined_file_finds_its_interface_without_the_state_folder(bool isJoined, string expected)
    {
        File.SetUnixFileMode(_files.Write("cluster.key", ClusterKey.GenerateFileText()), UnixFileMode.UserRead);
        var machine = new Interfaces(Machine.ByName.Remove("ens4"));
        var text = isJoined ? JoinCommand.WriteNodeFile("", "", "ens3", machine) : "ha.admin.apply.enabled = on\n";

        var read = new HaConfigReader(machine, "lb1").ReadFile(_files.Write("node.conf", text), revision: 1);

        Assert.DoesNotContain("interface", text);
        Assert.Equal(expected, read.Settings!.Services.Node.Interface);
    }

    [Fact]
    public void Advised_bind_has_the_addresses_of_both_machines()
    {
        var old = new OldFiles(Translate(Web.Replace("*", "10.0.0.11")));
        var cluster = Translate(Web.Replace("*", "10.0.0.12")).Text + Shared;

        var line = Assert.Single(old.Report(Parse(cluster), [], TextWriter.Null)).Corrections[0].Lines[0];

        Assert.EndsWith("[\"10.0.0.11:80\", \"10.0.0.12:80\"]", line);
        Assert.Empty(old.Report(Parse(cluster + line), [], TextWriter.Null));
    }

    [Theory]
    [InlineData("httpchk", "request-form")]
    [InlineData("ssl-hello-chk", "hello-only")]
    public void Check_that_an_earlier_release_has_imported_is_not_harmful(string option, string key)
    {
        var old = Translate($"{Web}option {option}");

        Assert.Empty(new OldFiles(old).Report(Parse($"{old.Text}ha.backends.web.check.{key} = null"), [], TextWriter.Null));
    }

    [Fact]
    public void Folder_of_a_stopped_haproxy_is_read_if_the_cluster_has_its_sections()
    {
        const string More = "listen more\nbind *:81\nserver a 10.0.0.22:80\n";
        var cluster = Translate(Web + More).Values;
        var file = _files.Write("etc/haproxy.cfg", Web);
        var folder = Path.GetDirectoryName(_files.Write("etc/conf.d/more.cfg", More))!;
        _files.Write("etc/old.d/unused.cfg", "listen unused\nbind *:82\nserver a 10.0.0.23:80\n");

        Assert.Equal([file, folder], OldFiles.FindStoppedHaproxyPaths(file, cluster));
    }

    private Translation Translate(string haproxy) =>
        Translation.TryCreate(new(null, [_files.Write("haproxy.cfg", haproxy)], null), Machine, TextWriter.Null)!;

    private static ConfigObject Parse(string text) => ConfigTree.Parse(ConfigLoader.FromText("test", text), [])!;

    private OldFiles FindOld(ConfigObject cluster) =>
        OldFiles.Find(new ImportOptions(_files.Write("keepalived.conf", Keepalived), [], null), cluster, Machine)!;
}
