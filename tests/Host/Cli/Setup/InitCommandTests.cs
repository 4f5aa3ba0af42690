using HaActors.Config;
using HaActors.Host.Cli.Setup;
using HaActors.Host.Common;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Cli.Setup;

public sealed class InitCommandTests : CommandTest
{
    private static readonly ServiceSwitches Service = new() { Vips = ["10.77.0.100/24"], From = [":80"], To = ["10.77.0.21:8080"] };

    [Fact]
    public void Init_on_the_first_node_creates_a_valid_configuration_and_a_cluster_key()
    {
        Assert.Equal(ExitStatus.Success, Init(Service, "10.77.0.12"));
        var settings = Assert.IsType<HostSettings>(TestConfig.File(PathOf("node.conf")).Settings);
        Assert.Equal(["10.77.0.11:4053", "10.77.0.12:4053"], settings.Cluster.Seeds.Select(seed => $"{seed}"));
        Assert.Equal(("eth0", 100), (Assert.Single(settings.Services.Vips).Interface, settings.Services.Vips[0].Id));
        Assert.NotNull(settings.Cluster.Key);
        Assert.Contains("10.77.0.12, and run haactors init there", Output.ToString());
    }

    [Fact]
    public void Init_on_an_additional_node_reuses_the_existing_cluster_conf_and_creates_no_key()
    {
        File.WriteAllText(PathOf("cluster.conf"), "ha.cluster.seeds = [\"10.77.0.12:4053\"]\n");
        Assert.Equal(ExitStatus.Success, Init(new ServiceSwitches()));
        Assert.Equal(["10.77.0.12:4053"], TestConfig.File(PathOf("node.conf")).Settings!.Cluster.Seeds.Select(seed => $"{seed}"));
        Assert.False(File.Exists(PathOf("cluster.key")));
    }

    [Fact]
    public void Init_without_switches_prompts_for_the_values()
    {
        var answers = new StringReader("10.77.0.100/24\n10.77.0.12, 10.77.0.13\n:25\n10.77.0.21:25\n");
        Assert.Equal(ExitStatus.Success, Init(new ServiceSwitches(), answers));
        var settings = TestConfig.File(PathOf("node.conf")).Settings!;
        Assert.Equal(
            (3, 1, 25), (settings.Cluster.Seeds.Length, settings.Services.Vips.Length, settings.Services.Frontends[0].Binds[0].Port));
    }

    [Fact]
    public void Invalid_input_repeats_only_the_current_prompt()
    {
        var answers = new StringReader("10.77.0.300/24\n10.77.0.100/24\nh_2!\n10.77.0.12\n:99999\n:80\n\n10.77.0.21\n10.77.0.21:80\n");
        Assert.True(Init(new ServiceSwitches(), answers) == ExitStatus.Success, $"{Errors}");
        Assert.Matches(@"^  10.77.0.300/24: .*\n  h_2!.*\n  \*:99999: .*\n  10.77.0.21: .*\n\z", $"{Errors}");
        Assert.Equal(80, TestConfig.File(PathOf("node.conf")).Settings!.Services.Backends[0].Servers[0].Port);
    }

    [Fact]
    public void Host_name_in_the_dialog_becomes_a_site()
    {
        var answers = new StringReader("10.77.0.100/24\n10.77.0.12\n10.77.0.100\nshop!.test\nshop.test\n\napp:99999\n10.77.0.21:8080\n");
        Assert.True(Init(new ServiceSwitches(), answers) == ExitStatus.Success, $"{Errors}");
        Assert.Matches(@"^  10.77.0.100: .*\n.*shop!.test.*\n  app:99999: .*\n\z", $"{Errors}");
        Assert.Contains("\"shop.test\" { to = [\"10.77.0.21:8080\"] }", File.ReadAllText(PathOf("cluster.conf")));
        Assert.Equal("shop.test", Assert.Single(TestConfig.File(PathOf("node.conf")).Settings!.Services.Sites).Name);
    }

    [Fact]
    public void Init_writes_no_files_if_the_input_ends_early()
    {
        Assert.Equal(ExitStatus.BadConfiguration, Init(new ServiceSwitches(), new StringReader("10.77.0.100/24\n")));
        Assert.Empty(Directory.GetFiles(Files.Folder));
    }

    [Fact]
    public void Generated_configuration_enables_the_access_log_and_the_status_page()
    {
        Init(Service);
        var settings = TestConfig.File(PathOf("node.conf")).Settings!;
        Assert.NotNull(settings.SessionLog);
        Assert.Equal("127.0.0.1:8404", $"{settings.Admin.Http?.Endpoint}");
    }

    [Fact]
    public void Invalid_value_is_reported_with_its_switch_and_nothing_is_written()
    {
        Assert.Equal(ExitStatus.BadConfiguration, Init(Service with { To = ["10.77.0.21"] }));
        Assert.Contains("(--to 10.77.0.21)", Errors.ToString());
        Assert.Empty(Directory.GetFiles(Files.Folder));
    }

    [Theory]
    [InlineData("tcp")]
    [InlineData("http")]
    public void Script_can_extend_the_frontend_and_backend_by_their_names(string mode)
    {
        Init(Service with { Mode = mode });
        File.AppendAllText(PathOf("cluster.conf"), """
            ha.frontends.main.bind += "*:81"
            ha.backends.servers.servers.s2.address = "10.77.0.22:8080"
            """);

        var services = TestConfig.File(PathOf("node.conf")).Settings!.Services;

        Assert.Equal([80, 81], services.Frontends.Single().Binds.Select(bind => bind.Port).Distinct());
        Assert.Equal(["s1", "s2"], services.Backends.SelectMany(backend => backend.Servers, (_, server) => server.Name));
    }

    [Fact]
    public void Existing_configuration_is_not_overwritten()
    {
        File.WriteAllText(PathOf("node.conf"), "mine");
        Assert.Equal(ExitStatus.StartFailed, Init(Service));
        Assert.Equal("mine", File.ReadAllText(PathOf("node.conf")));
    }

    [Fact]
    public void Init_writes_a_site_and_appends_the_next_to_the_shared_file()
    {
        Assert.Equal(ExitStatus.Success, Init(Service with { From = [], Site = new("shop.test", "") }, "10.77.0.12"));
        Assert.Equal(ExitStatus.Success, Init(new ServiceSwitches { Site = new("docs.test", "/srv/docs") }));

        Assert.Equal(2, TestConfig.File(PathOf("node.conf")).Settings!.Services.Sites.Length);
        Assert.Contains("docs.test", File.ReadAllText(PathOf("cluster.conf")));
    }

    [Fact]
    public void File_with_sites_gains_a_vip_seeds_and_a_key_or_stays_unchanged()
    {
        const string Sites = "ha.sites.\"shop.test\".to = \"10.77.0.21:80\" # mine";
        var file = Files.Write("node.conf", Sites);

        Assert.Equal(ExitStatus.BadConfiguration, Init(new ServiceSwitches { Vips = ["10.77.0.300/24"] }, "10.77.0.12"));
        Assert.Equal(ExitStatus.StartFailed, Init(Service));
        Assert.Equal([Sites], Directory.GetFiles(Files.Folder).Select(File.ReadAllText));

        Assert.Equal(ExitStatus.Success, Init(new ServiceSwitches { Vips = Service.Vips }, "10.77.0.12"));
        var services = TestConfig.File(file).Settings!.Services;
        Assert.Equal((1, 1, 2), (services.Sites.Length, services.Vips.Length, services.Seeds.Length));
        Assert.StartsWith(Sites, File.ReadAllText(file));
    }

    private int Init(ServiceSwitches switches, params string[] nodes) => Init(switches, TextReader.Null, nodes);

    private int Init(ServiceSwitches switches, TextReader input, params string[] nodes) =>
        new InitCommand(TestConfig.Machine, input, Output, Errors).Run(Files.Folder, interfaceName: "", nodes, switches);

    private string PathOf(string file) => Path.Combine(Files.Folder, file);
}
