using HaActors.Net.Providers;

namespace HaActors.Net.Tests.Providers;

public sealed class RouteStateTests
{
    private static readonly RouteTarget Here = new("11");
    private static readonly RouteTarget Elsewhere = new("12");

    private readonly RouteState _state = new(TestProvider.Settings);
    private readonly List<double> _queries = [];
    private readonly List<double> _claims = [];
    private RouteTarget _route = Elsewhere;
    private RouteTarget _afterClaim = Here;
    private Func<ProviderCall, bool> _fails = _ => false;
    private TimeSpan _now;

    [Fact]
    public void Backup_node_rarely_queries_the_provider_API_and_never_claims_the_route()
    {
        RunUntil(4000);
        Assert.Equal([0, 3000], _queries);
        Assert.Empty(_claims);
    }

    [Fact]
    public void Backup_node_backs_off_during_a_provider_API_outage_and_clears_the_error_after_recovery()
    {
        _fails = _ => _now.TotalSeconds < 10;
        RunUntil(100);
        Assert.Equal([0, 1, 3, 7, 15], _queries);
        Assert.Empty(_state.Error);
    }

    [Fact]
    public void Failed_claim_is_remembered_for_an_hour_although_queries_succeed()
    {
        _fails = call => call.IsClaim;
        OwnUntil(10);
        _state.SetOwner(false, _now);

        RunUntil(3500);
        Assert.Equal(("", true), (_state.Error, _state.HasFailedClaim));
        RunUntil(7000);
        Assert.False(_state.HasFailedClaim);
    }

    [Fact]
    public void Vip_owner_claims_the_provider_route_once_after_the_configured_delay()
    {
        OwnUntil(1000);
        Assert.Equal([0.5], _claims);
        Assert.True(_state.IsRouted);
    }

    [Fact]
    public void Node_that_owns_the_vip_only_briefly_does_not_claim_the_route()
    {
        OwnUntil(0.4);
        _state.SetOwner(false, _now);
        RunUntil(100);
        Assert.Empty(_claims);
    }

    [Fact]
    public void Provider_query_started_before_the_vip_takeover_does_not_confirm_the_route()
    {
        _state.OnCallStarted(_state.Next, _now);
        _state.SetOwner(true, TimeSpan.FromSeconds(1));
        _state.OnQueried(Here, _now, TimeSpan.FromSeconds(2));
        Assert.False(_state.IsRouted);
        Assert.Equal(new ProviderCall(TimeSpan.FromSeconds(2), IsClaim: false, IsUrgent: true), _state.Next);
    }

    [Theory]
    [InlineData(100, 100)]
    [InlineData(120.5, 121)]
    [InlineData(200, 430)]
    public void Vip_owner_reclaims_a_provider_route_that_moves_away_after_an_address_conflict(double changedAt, double claimedAt)
    {
        OwnUntil(100);
        _state.ScheduleRecheck(_now);
        RunUntil(changedAt);
        _route = Elsewhere;
        RunUntil(1000);
        Assert.Equal([0.5, claimedAt], _claims);
    }

    [Fact]
    public void Claims_that_do_not_move_the_route_are_retried_with_backoff_until_a_recheck_resets_the_delay()
    {
        _afterClaim = Elsewhere;
        OwnUntil(50);
        Assert.False(_state.IsRouted);
        _state.ScheduleRecheck(_now);
        RunUntil(51);
        Assert.Equal([0.5, 5.5, 15.5, 35.5, 50], _claims);
    }

    [Fact]
    public void Failed_route_claims_are_retried_with_backoff_and_the_error_stays_visible()
    {
        _fails = call => call.IsClaim;
        OwnUntil(12);
        Assert.Equal([0.5, 1.5, 3.5, 7.5, 11.5], _claims);
        Assert.Equal("failed", _state.Error);
    }

    [Fact]
    public void Confirmed_route_stays_valid_during_a_provider_API_outage_until_a_recheck_is_requested()
    {
        OwnUntil(100);
        _fails = _ => true;
        RunUntil(1000);
        Assert.Equal((true, "failed"), (_state.IsRouted, _state.Error));
        _state.ScheduleRecheck(_now);
        Assert.False(_state.IsRouted);
    }

    [Fact]
    public void Address_blocked_by_the_provider_is_not_claimed_and_not_reported_as_routed()
    {
        _route = Here with { IsBlocked = true };
        OwnUntil(100);
        Assert.False(_state.IsRouted);
        Assert.Empty(_claims);
    }

    [Fact]
    public void Route_must_be_confirmed_again_after_the_provider_query_command_changes()
    {
        OwnUntil(100);
        _state.SetProvider(_state.Provider with { Timings = _state.Provider.Timings with { CallsPerHour = 200 } }, _now);
        Assert.True(_state.IsRouted);

        _state.OnCallStarted(_state.Next, _now);
        _now = TimeSpan.FromSeconds(101);
        _state.SetProvider(_state.Provider with { Query = ["/bin/other"] }, _now);
        _state.OnQueried(Here, startedAt: TimeSpan.FromSeconds(100), _now);
        Assert.False(_state.IsRouted);
        RunUntil(103);
        Assert.True(_state.IsRouted);
    }

    [Fact]
    public void Route_is_queried_before_it_is_claimed_after_the_provider_settings_change()
    {
        OwnUntil(0.4);
        _state.SetProvider(_state.Provider with { Url = "https://api.invalid" }, _now);
        Assert.False(_state.Next.IsClaim);
    }

    [Fact]
    public void Route_claim_that_completes_after_the_node_lost_the_vip_is_reported_as_late_until_the_route_moves_away()
    {
        LoseVipDuringClaim();
        RunUntil(5);
        Assert.True(_state.HasLateClaim);
        _route = Here;
        RunUntil(10);
        Assert.True(_state.HasLateClaim);
        _route = Elsewhere;
        RunUntil(12);
        Assert.False(_state.HasLateClaim);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Route_claim_still_pending_when_the_node_loses_the_vip_is_reported_as_late_only_until_a_timeout(bool isApiDown)
    {
        LoseVipDuringClaim();
        _fails = _ => isApiDown;
        RunUntil(30);
        Assert.True(_state.HasLateClaim);
        RunUntil(35);
        Assert.False(_state.HasLateClaim);
    }

    [Fact]
    public void Route_claim_confirmed_before_the_node_loses_the_vip_is_not_reported_as_late()
    {
        OwnUntil(2);
        _state.SetOwner(false, _now);
        Assert.False(_state.HasLateClaim);
    }

    [Fact]
    public void Owner_whose_queries_fail_claims_once_and_then_spares_the_reserve()
    {
        _fails = call => !call.IsClaim;
        OwnUntil(1000);
        Assert.Equal([0.5], _claims);
        Assert.Equal((false, false), (_state.IsRouted, _state.Next.IsUrgent));
    }

    [Fact]
    public void Owner_whose_queries_are_paused_claims_next()
    {
        _now = TimeSpan.FromSeconds(100);
        _state.SetOwner(true, _now);
        _state.OnThrottled(_now);
        Assert.True(_state.Next.IsClaim);
    }

    [Fact]
    public void Claims_of_a_second_owner_do_not_reset_the_backoff()
    {
        for (var second = 2; second <= 50; second += 2)
        {
            OwnUntil(second);
            _route = Elsewhere;
            _state.OnContested(_now);
        }

        Assert.Equal([0.5, 5.5, 15.5, 35.5], _claims);
    }

    [Fact]
    public void Owner_claims_only_when_it_no_longer_yields()
    {
        _state.SetOwner(true, _now);
        _state.YieldUntil(TimeSpan.FromSeconds(100));
        RunUntil(200);
        Assert.Equal([100], _claims);
    }

    private void LoseVipDuringClaim()
    {
        _afterClaim = Elsewhere;
        OwnUntil(1);
        _state.SetOwner(false, _now);
    }

    private void OwnUntil(double seconds)
    {
        _state.SetOwner(true, _now);
        RunUntil(seconds);
    }

    private void RunUntil(double seconds)
    {
        for (var call = _state.Next; Math.Max(call.At.TotalSeconds, _now.TotalSeconds) < seconds; call = _state.Next)
        {
            Assert.InRange(_queries.Count + _claims.Count, 0, 200);
            _now = call.At > _now ? call.At : _now;
            (call.IsClaim ? _claims : _queries).Add(_now.TotalSeconds);
            _state.OnCallStarted(call, _now);
            Complete(call);
        }

        _now = TimeSpan.FromSeconds(seconds);
    }

    private void Complete(ProviderCall call)
    {
        if (_fails(call))
        {
            _state.OnFailed(call, "failed", _now);
        }
        else if (call.IsClaim)
        {
            _route = _afterClaim;
            _state.OnClaimed(_now);
        }
        else
        {
            _state.OnQueried(_route, _now, _now);
        }
    }
}
