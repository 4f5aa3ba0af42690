using HaActors.Actors.Model;
using HaActors.Config;
using HaActors.Config.Credentials;
using HaActors.Host.Cli;
using HaActors.Host.Revisions;
using HaActors.Host.State;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.State;

public sealed class KeyRequirementTests : IDisposable
{
    private const string Seeds = "ha.cluster.seeds = [10.77.0.11, 10.77.0.12]\n";

    private readonly TempFiles _files = new();
    private readonly TempFiles _state = new();

    public void Dispose()
    {
        _files.Dispose();
        _state.Dispose();
    }

    [Theory]
    [InlineData(TestConfig.Node)]
    [InlineData(TestConfig.Node + "ha.cluster.insecure = off")]
    [InlineData(TestConfig.Node + Seeds + "ha.cluster.insecure = on")]
    [InlineData("ha.node.interface = lo, ha.cluster.port = 4054")]
    public void Single_node_laboratory_and_loopback_need_no_key(string text) => Assert.Empty(Start(text).Errors);

    [Fact]
    public void Check_of_a_cluster_fails_with_the_commands_until_it_has_a_key()
    {
        var file = _files.Write("node.conf", TestConfig.Node + Seeds);
        using var output = new StringWriter();
        Assert.NotEqual(0, CheckCommand.Run(file, TestConfig.Machine, output, output));
        Assert.Contains($"haactors cluster-key {_files.Folder}/cluster.key", $"{output}");

        _files.Write("cluster.key", ClusterKey.GenerateFileText());
        Assert.Equal(0, CheckCommand.Run(file, TestConfig.Machine, output, output));
    }

    [Fact]
    public void First_start_without_a_key_fails_and_a_restart_after_the_last_release_is_undecided()
    {
        Assert.Equal("ha.cluster.key", Assert.Single(Start(TestConfig.Node + Seeds).Errors).Path);

        _state.Write("incidents.json", "");
        var restart = Start(TestConfig.Node + Seeds);
        Assert.NotNull(restart.Settings);
        Assert.Single(restart.Undecided);
    }

    [Theory]
    [InlineData("")]
    [InlineData(Seeds + "ha.cluster.insecure = on")]
    public void Node_that_has_had_a_key_never_starts_without_it(string text)
    {
        _state.Write("incidents.json", "");
        _state.Write("authenticated", $"haactors-authenticated 1\n{_files.Folder}\n");
        Assert.Contains("has run with a key", Assert.Single(Start(TestConfig.Node + text).Errors).Rule);
    }

    [Fact]
    public void Draft_in_another_folder_needs_no_copy_of_the_nodes_key()
    {
        _state.Write("authenticated", "haactors-authenticated 1\n/etc/haactors\n");
        var draft = _files.Write("draft.conf", TestConfig.Node + Seeds);
        Assert.Equal(0, CheckCommand.Run(draft, TestConfig.Machine, TextWriter.Null, TextWriter.Null, _state.Folder));
    }

    [Fact]
    public void Node_that_remembers_members_is_a_cluster_whatever_its_file_says()
    {
        KnownMember[] members = [new("h1", "10.77.0.11:4053"), new("h2", "10.77.0.12:4053")];
        StoredState.WriteMembers(_state.Folder, MemberList.Create("ha").Observe(members, [], []));
        Assert.Contains("remembers other members", Assert.Single(Start(TestConfig.Node).Errors).Rule);
    }

    private ConfigResult Start(string text)
    {
        using var loader = NodeLoader.CreateReadOnly(_files.Write("node.conf", text), _state.Folder);
        return UndecidedSettings.RefuseNew(loader.Load(new HaConfigReader(TestConfig.Machine, "h1")), _state.Folder);
    }
}
