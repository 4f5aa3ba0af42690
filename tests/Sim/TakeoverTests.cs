using HaActors.Actors.Messages;
using HaActors.Lab.Explore;
using HaActors.Lab.Explore.Faults;
using HaActors.Net.Wire;
using HaActors.Sim.Model;
using HaActors.Sim.Time;

namespace HaActors.Sim.Tests;

/// <summary>When a site with one VIP takes it from its owner h1, and what its nodes send meanwhile.</summary>
public sealed class TakeoverTests
{
    private const string Filter = "# the ports filter sources";

    private readonly Simulation _simulation = new(0);
    private readonly List<(Machine Sender, TimeSpan At, bool IsAnnouncement)> _arp = [];
    private Site _site = null!;
    private int _moves;
    private int _resets;

    private Machine? Target => _site.Clients.NextHopOf(_site.Vips[0]);

    [Theory]
    [InlineData("", true, "harmless")]
    [InlineData("protocol = carp, password = x", true, "harmless")]
    [InlineData("drain-timeout = 0s, fast-takeover = on", true, "fast-takeover is on")]
    [InlineData("fast-takeover = off", false, "after 3 to 4 s: fast-takeover is off")]
    [InlineData("drain-timeout = 0s", false, "drain-timeout is 0s")]
    [InlineData(Filter, false, "drops relayed segments")]
    public void Lost_host_is_replaced_as_the_owner_explains_and_without_the_actors(string settings, bool isEarly, string text)
    {
        Start(settings);
        Assert.Contains(text, Explain());
        _site["h2"].Process!.Actors.Scope.Freeze();

        Inject("pause the machine of h1", 60);

        Run(isEarly ? 0.06 : 2);
        Assert.Equal(isEarly ? "h2" : "h1", Target?.Name);
        Run(1.3);
        Assert.Equal("h2", Target?.Name);
    }

    [Theory]
    [InlineData("", "freeze h1")]
    [InlineData(Filter, "pause the machine of h1")]
    [InlineData(Filter, "partition h1 off")]
    [InlineData(Filter, "partition h2 off")]
    [InlineData("advert-interval = 1s, drain-timeout = 0s", "partition h1 off")]
    public void Fault_that_is_shorter_than_the_protocols_timeout_moves_and_resets_nothing(string settings, string fault)
    {
        Start(settings);

        Inject(fault, 1.5);
        Run(10);

        Assert.Equal((0, 0), (_moves, _resets));
    }

    [Theory]
    [InlineData("freeze h1", 0)]
    [InlineData("pause the machine of h1", 2)]
    public void Starved_owner_is_replaced_at_most_once(string fault, int moves)
    {
        Start();

        Repeat(fault, 0.4, period: 0.5);

        Assert.Equal((moves, 0), (_moves, _resets));
        Assert.Equal(moves > 0, Explain().Contains("only paused"));
    }

    [Fact]
    public void Owner_whose_carrier_returns_before_the_takeover_serves_again_at_once()
    {
        Start("fast-takeover = off");

        Inject("pull the cable of h1", 1);
        Run(1.25);

        Assert.True(_site["h1"].Owns(_site.Vips[0]));
    }

    [Fact]
    public void Ended_process_is_replaced_at_once_where_silence_must_be_waited_out()
    {
        Start("fast-takeover = off");

        Inject("kill h1", 60);
        Run(0.06);

        Assert.Equal("h2", Target?.Name);
    }

    [Theory]
    [InlineData(1, 60, true)]
    [InlineData(2, 3.5, true)]
    [InlineData(2, 4.5, false)]
    public void Stalled_owner_keeps_the_address_until_a_peer_must_have_taken_it(int nodes, double seconds, bool isKept)
    {
        Start(nodes: nodes);

        _site["h1"].Process!.Scope.Freeze();
        Run(seconds);

        Assert.Equal(isKept, _site["h1"].Owns(_site.Vips[0]));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Owners_of_a_split_stop_announcing_behind_a_gateway_that_drops_or_masquerades_probes(bool masquerades)
    {
        Start("fast-takeover = off");
        (_site.Lan.RoutesProbes, _site.Lan.Masquerades) = (masquerades, masquerades);

        _site.Lan.Apply(new OneWayCut("h1", "h2"), 1);
        _site.Lan.Apply(new OneWayCut("h2", "h1"), 1);
        Run(60);

        Assert.Equal(1, _moves);
        Assert.DoesNotContain(_arp, frame => frame.IsAnnouncement && frame.At > _site.Now - TimeSpan.FromSeconds(45));
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public void No_event_makes_a_node_send_more_than_15_arp_frames_in_a_second(int nodes)
    {
        Start("fast-takeover = on", nodes);
        string[] faults =
        [
            "stop X", "kill X", "freeze X", "pause the machine of X", "partition X off", "pull the cable of X",
            "drop all frames to X", "drop all frames from X",
        ];

        foreach (var fault in faults.SelectMany(fault => new[] { fault.Replace("X", "h1"), fault.Replace("X", "h2") }))
        {
            Inject(fault, 4);
            Run(15);
            AssertQuiet(fault);
        }

        Repeat("freeze h1", 0.05, period: 0.06);
        AssertQuiet("starvation");

        void AssertQuiet(string fault)
        {
            var peak = _arp.Max(
                first => _arp.Count(each => each.Sender == first.Sender && (each.At - first.At).TotalSeconds is >= 0 and < 1));
            Assert.True(peak <= 15, $"{fault}: {peak} frames");
            _arp.Clear();
        }
    }

    private void Start(string settings = "", int nodes = 2)
    {
        _site = new Site(_simulation, nodes, hasSpread: false, $"ha.vips.v1 {{ home = h1\n{settings}\n}}", vips: 1);
        _site.Lan.FiltersSources = settings == Filter;
        _site.Lan.Sent += (sender, frame) =>
        {
            if (sender is not null && ArpFrame.TryRead(frame, out var arp))
                _arp.Add((sender, _site.Now, arp.IsGratuitous));
        };
        Array.ForEach(_site.Machines, machine => machine.Start());
        _site.Clients.Start();
        Run(20);

        var last = _site["h1"];
        Assert.Same(last, Target);
        _site.Clients.ConnectionReset += (_, _) => _resets++;
        _site.Clients.Requested += (_, _) => (_moves, last) = (_moves + (Target == last ? 0 : 1), Target);
    }

    private void Inject(string fault, double seconds)
    {
        var schedule = ScheduleFile.Parse("test", $"format 1, {_site.Machines.Length} nodes, timing 0\nround\nat 0 s {fault} for 1 s");
        new FaultInjector(_site).Begin(schedule.Rounds[0].Steps[0] with { Duration = seconds });
    }

    private void Repeat(string fault, double seconds, double period)
    {
        for (var i = 0; i < 30; i++)
        {
            Inject(fault, seconds);
            Run(period);
        }

        Run(2);
    }

    private void Run(double seconds) => _simulation.RunFor(TimeSpan.FromSeconds(seconds));

    private string Explain()
    {
        var text = "";
        _site["h1"].Process!.Actors.Ask<AdminMessages.ExplainTable>(
            new AdminMessages.ExplainVip("v1"), table => text = table.Rows.Single(row => row.Kind == "takeover").Text);
        Run(0.1);
        return text;
    }
}
