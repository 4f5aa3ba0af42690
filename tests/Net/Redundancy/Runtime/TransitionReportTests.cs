using System.Text.RegularExpressions;
using HaActors.Net.Redundancy;
using HaActors.Net.Redundancy.Runtime;
using static HaActors.Net.Tests.Redundancy.Runtime.LoopUnderTest;

namespace HaActors.Net.Tests.Redundancy.Runtime;

/// <summary>Tests the transitions that subscribers receive, and their causes.</summary>
public sealed class TransitionReportTests : IDisposable
{
    private readonly LoopUnderTest _test = new();

    public void Dispose() => _test.Dispose();

    [Fact]
    public void Vip_opened_while_its_link_is_down_reports_link_down()
    {
        _test.Loop.Links.OnCaptureStopped(_test.Link);
        _test.Vips.Open(Vip(), 100, _test.Link);
        Assert.Equal(["web Initialize-Initialize link down"], _test.FlushReports());
    }

    [Fact]
    public void Transition_to_backup_reports_whether_the_vip_just_started_or_was_master()
    {
        var received = new List<(VipState, bool)>();
        _test.Vips.Open(Vip(), 100, _test.Link);
        _test.Vips.Subscribe(new Subscription(step => received.Add((step.To, step.IsReturn))));
        _test.RunUntil(() => _test.StateOf(51) == VipState.Master);
        _test.ReceiveAdvert(200);
        _test.FlushReports();
        Assert.Equal([(VipState.Backup, true), (VipState.Master, false), (VipState.Backup, false)], received);
    }

    [Fact]
    public void Each_transition_reports_its_trigger()
    {
        var received = new List<TransitionCause>();
        _test.Vips.Open(Vip(), 100, _test.Link);
        _test.Vips.Subscribe(new Subscription(step => received.Add(step.Trigger)));
        _test.RunUntil(() => _test.StateOf(51) == VipState.Master);
        _test.ReceiveAdvert(200);
        _test.FlushReports();
        Assert.Equal([TransitionCause.Startup, TransitionCause.MasterNoResponse, TransitionCause.HigherPriority], received);
    }

    [Fact]
    public void New_subscriber_receives_all_current_vip_states_before_the_completion_callback()
    {
        var received = new List<string>();
        _test.Vips.Open(Vip(), 100, _test.Link);
        _test.Vips.Open(Vip("www", 52), 100, _test.Link);
        _test.Vips.Subscribe(new Subscription(step => received.Add(step.Vip)), () => received.Add("all"));
        _test.Vips.Close("web", "reload");
        _test.FlushReports();
        Assert.Equal(["web", "www", "all", "web"], received);
    }

    [Fact]
    public void Report_of_a_priority_change_keeps_the_timestamp_and_cause_of_the_last_state_transition()
    {
        _test.Vips.Open(Vip(), 100, _test.Link);
        _test.RunUntil(() => _test.StateOf(51) == VipState.Master);
        _test.Vips.SetPriority("web", 77, "plan");
        _test.Vips.SetPriority("web", 77, "another plan");

        _test.FlushReports();
        var (entered, changed) = (_test.Transitions.ElementAt(1), Assert.Single(_test.Transitions.Skip(2)));
        Assert.Equal((VipState.Master, VipState.Master, 77), (changed.From, changed.To, changed.Priority));
        Assert.Equal((entered.Cause, entered.Timestamp), (changed.Cause, changed.Timestamp));
    }

    [Fact]
    public void Transition_report_includes_the_reason_given_for_a_priority_change_after_the_vip_was_reopened()
    {
        _test.Vips.Open(Vip(), 100, _test.Link);
        _test.ReceiveAdvert(150);
        _test.Vips.Open(Vip(), 200, _test.Link);
        _test.Vips.SetPriority("web", 200, "plan 7");
        _test.RunUntil(() => _test.StateOf(51) == VipState.Master);
        Assert.Equal("web Backup-Master preempted: plan 7", _test.FlushReports()[^1]);
    }

    [Fact]
    public void Transition_report_includes_the_reason_for_a_planned_priority_change_but_not_when_the_master_crashed()
    {
        _test.Vips.Open(Vip(), 100, _test.Link);
        _test.ReceiveAdvert(150);
        _test.Vips.SetPriority("web", 200, "plan 7");
        _test.RunUntil(() => _test.StateOf(51) == VipState.Master);
        _test.Vips.SetPriority("web", 100, "plan 8");
        _test.ReceiveAdvert(150);
        _test.Vips.SetPriority("web", 99, "plan 9");
        _test.RunUntil(() => _test.StateOf(51) == VipState.Master);
        Assert.Equal(
            [
                "web Initialize-Backup startup",
                "web Backup-Backup startup",
                "web Backup-Master preempted: plan 7",
                "web Master-Master preempted",
                "web Master-Backup higher priority heard: plan 8",
                "web Backup-Backup higher priority heard",
                "web Backup-Master masterNoResponse",
            ],
            _test.FlushReports());
    }

    [Fact]
    public void Trace_logs_each_decision_for_a_vip_once()
    {
        _test.Vips.Open(Vip(), 100, _test.Link);
        for (var i = 0; i < 3; i++)
            _test.ReceiveAdvert(150);
        _test.Vips.SetPriority("web", 200, "plan 7");
        _test.RunUntil(() => _test.StateOf(51) == VipState.Master);
        _test.FlushReports();
        Assert.Equal(
            [
                "web: Startup: Initialize to Backup, priority 100",
                "web: advert from 10.77.0.12 with priority 150: Backup, priority 100, owner 10.77.0.12 with priority 150",
                "web: priority set to 200: Backup, priority 200, owner 10.77.0.12 with priority 150; preempting the owner, "
                + "which ranks lower",
                "web: timer MasterDown: Backup to Master, priority 200",
            ],
            _test.Decisions.Select(line => Regex.Replace(line, ", \\d+ ms late", "")));
    }
}
