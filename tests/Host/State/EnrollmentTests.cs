using System.Net;
using HaActors.Actors.Intent;
using HaActors.Actors.Model;
using HaActors.Config;
using HaActors.Config.Credentials;
using HaActors.Config.Values;
using HaActors.Host.Backup;
using HaActors.Host.Revisions;
using HaActors.Host.State;
using HaActors.Host.Tests.Rollout;
using HaActors.Net.Status;
using HaActors.Tests.Shared;
using Microsoft.Extensions.Logging.Abstractions;

namespace HaActors.Host.Tests.State;

/// <summary>The node h1 has a revision with weight 2, and a peer h2. Its own file has weight 1.</summary>
public sealed class EnrollmentTests : IAsyncLifetime
{
    private static readonly KnownMember Own = new("h1", "10.77.0.11:4051"), Peer = new("h2", "10.77.0.12:4051");

    private readonly RolloutCluster _cluster = new(1);
    private Interfaces _machine = TestConfig.Machine;
    private string _hostName = "h1";

    private RolloutCluster.Node Node => _cluster.Nodes[0];

    public async ValueTask InitializeAsync()
    {
        await _cluster.ApplyAsync(2);
        // As release 0.4 stores it.
        File.WriteAllText($"{Node.StateFolder}/members.json", $$"""
            {"version":1,"cluster":"ha","seeds":[],"removed":[],
             "members":[{"name":"h1","endpoint":"{{Own.Endpoint}}"},{"name":"h2","endpoint":"{{Peer.Endpoint}}"}]}
            """);
        Run(roster => roster.Meet(From("h2")));
        File.WriteAllText(Node.OwnFile, RolloutCluster.Shared(1));
    }

    public ValueTask DisposeAsync()
    {
        _cluster.Dispose();
        return ValueTask.CompletedTask;
    }

    [Fact]
    public void Rewritten_file_keeps_the_revision_name_port_key_and_members()
    {
        Assert.Equal(2, WeightOf(Load()));
        Assert.Equal([Own, Peer], Run().Named.ToArray());
    }

    [Theory]
    [InlineData("", "h1")]
    [InlineData("ha.cluster { seeds = [10.77.0.12], key = keys/cluster.key }", "h1")]
    [InlineData("ha.node.name = lb9", "lb9")]
    public void New_host_name_changes_nothing_but_a_name_in_the_file_does(string line, string expected)
    {
        _hostName = "renamed";
        File.AppendAllText(Node.OwnFile, line.Replace("keys/cluster.key", $"\"{_cluster.Files.Folder}/keys/cluster.key\""));

        Assert.Equal(expected, Run().Current.Self!.Node);
    }

    [Fact]
    public void Forgotten_node_stays_out_after_a_rename()
    {
        _hostName = "renamed";

        Assert.False(Run().Meet(From("h2", new Removal("h1", 5, null))));
    }

    [Theory]
    [InlineData("h2", "h2")]
    [InlineData("spare", "h1")]
    public void Restore_replaces_the_member_that_the_machine_is_called_or_else_the_node_of_the_backup(string hostName, string expected)
    {
        var archive = new BackupCollector(Node.StateFolder, _ => { }).Collect(Node.OwnFile, CreateReader(), _cluster.Clock.GetUtcNow());
        _hostName = hostName;

        new BackupRestorer(archive, Node.StateFolder) { HostName = hostName }.Restore();

        Assert.Equal(expected, Load().Settings!.Services.Node.Name);
    }

    [Fact]
    public void New_address_replaces_the_old_one_and_keeps_the_other_members()
    {
        _machine = _machine with { ByName = _machine.ByName.SetItem("eth0", [new(IPAddress.Parse("10.99.0.5"), 24)]) };

        Assert.Equal([Peer, new("h1", "10.99.0.5:4051")], Run().Named.ToArray());
    }

    [Fact]
    public void Node_whose_interface_has_no_address_yet_does_not_move_to_another_network()
    {
        _machine = _machine with { ByName = _machine.ByName.SetItem("eth0", [new(IPAddress.Parse("2001:db8::5"), 64)]) };

        Assert.Equal("ha.node.address", Load().Errors[0].Path);
    }

    [Fact]
    public void File_that_turns_config_apply_off_is_obeyed()
    {
        Node.WriteOwnFile("ha.admin.apply.enabled = off");

        Assert.Equal(1, WeightOf(Load()));
        Assert.Null(Run().Current.Self);
    }

    [Fact]
    public async Task Without_the_record_a_revision_is_reported_or_if_it_came_from_a_join_followed()
    {
        StoredState.WriteMembers(Node.StateFolder, null);
        File.AppendAllText(Node.OwnFile, TestConfig.Node);
        _cluster.Files.Write("cluster.key", ClusterKey.GenerateFileText());
        using var loader = NodeLoader.CreateReadOnly(Node.OwnFile, Node.StateFolder);
        Assert.Contains("instead of cluster revision 1", loader.FindUnusedRevision(Load()));

        await _cluster.ApplyAsync(3, options: _cluster.Options with { Issuer = Revision.JoinIssuer });

        Assert.Equal(3, WeightOf(Load()));
    }

    [Theory]
    [InlineData("h1", null, true)]
    [InlineData("h1", "10.77.0.14:4051", true)]
    [InlineData("h1", "10.77.0.11:4051", false)]
    [InlineData("h3", null, false)]
    public void Node_retires_for_good_if_its_name_was_removed_or_given_to_a_successor(string name, string? successor, bool retires)
    {
        Run(roster => Assert.Equal(!retires, roster.Meet(From("h2", new Removal(name, 5, successor)))));

        Assert.Equal(retires, Run().Current.IsRetired);
    }

    [Fact]
    public void Removal_that_arrives_inside_the_cluster_is_obeyed_and_not_undone()
    {
        var mark = IntentEntry.CreateNext(null, new(IntentKey.Forgotten, "h1"), Own.Endpoint, nowUnixMs: 5, "h2");
        Assert.False(Run().MayReturn(mark.Stamp));

        Assert.True(Run(roster => roster.Observe(OperatorIntent.Empty.Merge([mark]))).Retired.IsCompleted);
    }

    [Fact]
    public void Sides_that_have_forgotten_each_other_both_stay() => Run(roster =>
    {
        roster.ListRemovals = () => [new Removal("h2", 4, null)];

        Assert.True(roster.Meet(From("h2", new Removal("h1", 5, null))));
        Assert.True(roster.MayReturn(5));
    });

    [Fact]
    public void Restored_node_is_admitted_until_it_is_forgotten_again()
    {
        var archive = new BackupCollector(Node.StateFolder, _ => { })
            .Collect(Node.OwnFile, CreateReader(), _cluster.Clock.GetUtcNow());
        var restorer = new BackupRestorer(archive, Node.StateFolder);
        restorer.Restore();
        Assert.Empty(restorer.FindConflicts());

        Run(roster => Assert.True(roster.Meet(From("h2", new Removal("h1", 5, null)))));
        Run(roster => Assert.True(roster.Meet(From("h3", new Removal("h1", 5, null)))));
        Run(roster => Assert.False(roster.Meet(From("h2", new Removal("h1", 7, null)))));
    }

    private static Introduction From(string node, params Removal[] removals) => new(node, [.. removals], IsRetired: false);

    private static int WeightOf(ConfigResult read) => read.Settings!.Services.Backends[0].Servers[0].Weight;

    private HaConfigReader CreateReader() => new(_machine, _hostName);

    private ConfigResult Load()
    {
        using var loader = NodeLoader.CreateReadOnly(Node.OwnFile, Node.StateFolder);
        return loader.Load(CreateReader());
    }

    private MemberRoster Run(Action<MemberRoster>? events = null)
    {
        using var state = new StoredState(Node.StateFolder, new NodeProblems(TimeProvider.System), NullLogger.Instance);
        var read = Load();
        Assert.Empty(read.Errors);
        var roster = new MemberRoster(read.Settings!, StoredState.ReadMembers(Node.StateFolder));
        roster.Enroll(read);
        state.Attach(roster);
        events?.Invoke(roster);
        // A later write would race with the removal of the folder.
        roster.Attach(store: null, roster.Current);
        return roster;
    }
}
