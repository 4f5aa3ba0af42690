using HaActors.Host.Admin.Management;
using HaActors.Host.Cli;
using HaActors.Host.Upgrade;
using HaActors.PbmProtocol;
using HaActors.Tests.Fakes;

namespace HaActors.Host.Tests.Cli;

public sealed class LibraryUpgradeTests : ILibraryNode
{
    private const string Rival = "lb2" + NodePause.RivalSuffix;
    private const string Spread = "clients would be interrupted, because all nodes serve main (spread)";

    private readonly ManualClock _clock = new(DelayMode.Jump);
    private readonly StringWriter _output = new();
    private LibraryState? _state = new(IsOutdated: true, IsBlocked: false, OldWorkers: 0);
    private Func<string?> _refuse = () => null;
    private int _attempts;

    [Fact]
    public async Task Node_is_not_upgraded_for_its_old_workers()
    {
        _state = new(IsOutdated: false, IsBlocked: false, OldWorkers: 1);

        Assert.Equal((0, 0), (await RunAsync(), _attempts));
        Assert.Contains("end within ten minutes: 1", _output.ToString());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Outdated_node_is_upgraded_once_and_its_previous_worker_is_limited(bool isOfThisRelease)
    {
        _state = isOfThisRelease ? _state : null;

        Assert.Equal((0, 1), (await RunAsync(), _attempts));
        Assert.Contains("end within ten minutes: 1", _output.ToString());
    }

    [Fact]
    public async Task Fault_in_the_configuration_ends_the_first_attempt_with_status_1()
    {
        _refuse = () =>
        {
            _state = _state! with { IsBlocked = true };
            return "unknown key";
        };

        Assert.Equal((1, 1), (await RunAsync(), _attempts));
        Assert.Contains("unknown key", _output.ToString());
    }

    [Theory]
    [InlineData("haactors: " + PbmConnection.OwnerOnly, 1)]
    [InlineData("cannot reach a node at /run/haactors/pbm.sock", 3)]
    [InlineData(Spread, 3)]
    public async Task Message_decides_the_status_for_a_node_without_a_review(string refusal, int status)
    {
        _state = null;
        _refuse = () => refusal;

        Assert.Equal(status, await RunAsync());
        Assert.Equal(status == 1, _attempts == 1);
    }

    [Fact]
    public async Task Node_waits_for_the_upgrades_of_several_peers()
    {
        _refuse = () => _clock.Elapsed.TotalSeconds switch
        {
            > 300 => null,
            var seconds when seconds % 60 < 30 => Rival,
            _ => "clients would be interrupted, because lb2 is not reachable",
        };

        Assert.Equal(0, await RunAsync());
    }

    [Theory]
    [InlineData(Spread, 60)]
    [InlineData(Rival, 480)]
    public async Task Lasting_refusal_ends_with_status_3(string refusal, int seconds)
    {
        _refuse = () => refusal;

        Assert.Equal(3, await RunAsync());
        Assert.InRange(_clock.Elapsed.TotalSeconds, seconds, seconds + 15);
    }

    Task<LibraryState?> ILibraryNode.ReviewAsync() => Task.FromResult(_state);

    Task<string?> ILibraryNode.UpgradeAsync()
    {
        _attempts++;
        var refusal = _refuse();
        if (refusal is null)
            _state = new(IsOutdated: false, IsBlocked: false, OldWorkers: 1);
        return Task.FromResult(refusal);
    }

    private Task<int> RunAsync() => new LibraryUpgrade(this, _clock, new Random(1), _output, _output).RunAsync();
}
