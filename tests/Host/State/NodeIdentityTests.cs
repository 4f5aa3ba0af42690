using System.Net;
using HaActors.Actors.Model;
using HaActors.Config;
using HaActors.Host.Revisions;
using HaActors.Host.Rollout;
using HaActors.Host.State;
using HaActors.Net.Status;
using HaActors.Tests.Shared;
using Microsoft.Extensions.Logging.Abstractions;

namespace HaActors.Host.Tests.State;

/// <summary>A pair with copied files, whose nodes are named by their hosts. lb1 has run at 10.77.0.11, and its disk is copied.</summary>
public sealed class NodeIdentityTests : CommandTest
{
    private static readonly KnownMember Lb1 = new("lb1", "10.77.0.11:4053"), Lb2 = new("lb2", "10.77.0.12:4053");

    private readonly MemberRoster _original;
    private readonly List<string> _refused = [];

    public NodeIdentityTests()
    {
        using var state = new StoredState(Files.Folder, new NodeProblems(TimeProvider.System), NullLogger.Instance);
        _original = Start("lb1", 11, Files.Folder);
        state.Attach(_original);
        _original.Observe([Lb1, Lb2], [], []);
        _original.ConfirmName([Lb1, Lb2]);
        _original.ListRunning = () => [Lb1, Lb2];
        _original.CopyRefused += _refused.Add;
        // A later write would race with the removal of the folder.
        _original.Attach(store: null, _original.Current);
    }

    [Fact]
    public void Machine_keeps_its_stored_name_and_one_without_state_takes_its_host_name()
    {
        Assert.Equal("lb1", Start("renamed", 11, Files.Folder).Introduce().Node);
        Assert.Equal("lb3", Start("lb3", 13, folder: null).Introduce().Node);
    }

    [Theory]
    [InlineData("debian", null, "lb1")]
    [InlineData("debian", "debian", "lb1")]
    [InlineData(null, "lb2", "lb1")]
    [InlineData("debian", "lb2", "debian")]
    public void Host_name_can_be_corrected_until_the_node_was_up_beside_another_name(string? listed, string? peer, string expected)
    {
        var folder = Directory.CreateDirectory($"{Files.Folder}/new").FullName;
        var roster = Start("debian", 11, folder);
        KnownMember[] running = [new(listed ?? "", Lb1.Endpoint), new(peer ?? "", Lb2.Endpoint)];

        roster.ConfirmName([.. running.Where(member => member.Name.Length > 0)]);

        File.WriteAllBytes($"{folder}/members.json", new MemberFormat().Encode(roster.Current));
        Assert.Equal(expected, Start("lb1", 11, folder).Introduce().Node);
    }

    [Fact]
    public void Stored_name_stays_while_the_node_is_alone_at_a_new_address() =>
        Assert.Equal("lb1", Start("renamed", 10, Files.Folder).Current.Name);

    [Fact]
    public async Task Original_that_returns_is_not_called_the_copy()
    {
        var copy = Start("staging", 10, Files.Folder);
        copy.ListRunning = () => [new("lb1", "10.77.0.10:4053"), Lb2];
        var original = Start("lb1", 11, Files.Folder);

        await IntroduceAsync(original, copy, "10.77.0.10:4053");

        Assert.Contains("was replaced by its copy", original.Displacement);
    }

    [Fact]
    public void Reload_after_a_rename_keeps_the_name_even_without_a_state_folder()
    {
        var running = Load(new HaConfigReader(TestConfig.Machine, "lb1"), 11, folder: null).Settings!.Services.Node;

        var reloaded = Load(new HaConfigReader(TestConfig.Machine, "renamed") { RunningNode = running }, 11, folder: null);

        Assert.Equal("lb1", reloaded.Settings!.Services.Node.Name);
    }

    // The copy starts, runs alone beside a pair, or runs alone beside an original that is alone too.
    [Theory]
    [InlineData(false, true)]
    [InlineData(true, true)]
    [InlineData(true, false)]
    public async Task Copy_stops_when_it_meets_its_original_and_both_say_why(bool isRunning, bool hasPeer)
    {
        var copy = Start("staging", 10, Files.Folder);
        copy.ListRunning = isRunning ? () => [] : null;
        _original.ListRunning = () => hasPeer ? [Lb1, Lb2] : [Lb1];

        Assert.False(await IntroduceAsync(copy, _original, $"{copy.Namesake}"));

        Assert.Contains("already running at 10.77.0.11:4053", copy.Displacement);
        Assert.Equal((true, false, false), (copy.Retired.IsCompleted, copy.Current.IsRetired, _original.Retired.IsCompleted));
        Assert.Equal(["10.77.0.10:4053"], _refused);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Peer_that_lists_the_original_keeps_the_copy_out_but_does_not_stop_it(bool isListed)
    {
        var peer = Start("lb2", 12, folder: null);
        peer.ListRunning = () => isListed ? [Lb1, Lb2] : [Lb2];
        var copy = Start("lb1", 10, folder: null);

        Assert.Equal(!isListed, await IntroduceAsync(copy, peer, Lb2.Endpoint));

        Assert.Equal(!isListed, peer.Meet(copy.Introduce()));
        Assert.Equal(isListed ? Lb1.Endpoint : "", $"{copy.Namesake}");
        Assert.Null(copy.Displacement);
    }

    private static Task<bool> IntroduceAsync(MemberRoster from, MemberRoster to, string endpoint) =>
        new Peer(request => RevisionJson.Encode(Introductions.Respond(to, request)))
            .IntroduceAsync(from, new ClusterNode(endpoint, endpoint));

    private ConfigResult Load(HaConfigReader reader, int address, string? folder)
    {
        var file = Files.Write("node.conf", $$"""
            ha.node { interface = eth0, address = 10.77.0.{{address}} }
            ha.cluster.seeds = [10.77.0.11, 10.77.0.12]
            """);
        using var loader = NodeLoader.CreateReadOnly(file, folder);
        return loader.Load(reader);
    }

    private MemberRoster Start(string hostName, int address, string? folder)
    {
        var machine = TestConfig.Machine;
        machine = machine with { ByName = machine.ByName.SetItem("eth0", [new(IPAddress.Parse($"10.77.0.{address}"), 24)]) };
        var read = Load(new HaConfigReader(machine, hostName), address, folder);
        Assert.Empty(read.Errors);
        var roster = new MemberRoster(read.Settings!, StoredState.ReadMembers(folder));
        roster.Enroll(read);
        return roster;
    }

    private sealed class Peer(Func<RolloutRequest.Introduce, byte[]> respond) : IRolloutNetwork
    {
        public IReadOnlyList<ClusterNode> Members => [];

        public Task<RolloutResponse> SendAsync(ClusterNode peer, RolloutRequest request)
        {
            var received = (RolloutRequest.Introduce)RevisionJson.Decode<RolloutRequest>(RevisionJson.Encode(request), "the request");
            return Task.FromResult(RevisionJson.Decode<RolloutResponse>(respond(received), "the response"));
        }
    }
}
