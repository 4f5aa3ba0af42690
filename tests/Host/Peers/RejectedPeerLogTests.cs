using HaActors.Host.Peers;
using HaActors.Tests.Fakes;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Peers;

/// <summary>Connections rejected at the cluster port are logged, but cannot flood the log or exhaust memory.</summary>
public sealed class RejectedPeerLogTests
{
    private readonly ManualClock _time = new();
    private readonly List<string> _logged = [];
    private readonly List<string> _counted = [];
    private readonly RejectedPeerLog _log;

    public RejectedPeerLogTests()
    {
        _log = new RejectedPeerLog(new TestLogger(_logged.Add), _time);
        _log.Rejected += _counted.Add;
    }

    [Fact]
    public void Same_cause_from_one_address_is_logged_once_and_counted_each_time()
    {
        for (var i = 0; i < 3; i++)
            _log.Report("10.0.0.9", "the peer does not use TLS", isOutbound: false);
        Assert.Equal("connection from 10.0.0.9 closed: the peer does not use TLS", Assert.Single(_logged));
        Assert.Equal(3, _counted.Count);
    }

    [Fact]
    public void Different_cause_or_address_is_logged_separately()
    {
        _log.Report("10.0.0.9", "the peer does not use TLS", isOutbound: false);
        _log.Report("10.0.0.9", "the peer sent no certificate", isOutbound: false);
        _log.Report("10.0.0.8", "the peer does not use TLS", isOutbound: true);
        Assert.Equal(3, _logged.Count);
        Assert.StartsWith("connection to 10.0.0.8 closed", _logged[2]);
    }

    [Fact]
    public void Repeated_rejection_is_logged_again_after_ten_minutes()
    {
        _log.Report("10.0.0.9", "the peer does not use TLS", isOutbound: false);
        _time.Advance(TimeSpan.FromMinutes(10));
        _log.Report("10.0.0.9", "the peer does not use TLS", isOutbound: false);
        Assert.Equal(2, _logged.Count);
    }

    [Fact]
    public void Rejections_from_many_addresses_are_logged_only_up_to_a_limit_per_period()
    {
        for (var i = 0; i < 1000; i++)
            _log.Report($"10.0.{i / 250}.{i % 250}", "the peer does not use TLS", isOutbound: false);
        Assert.Equal(200, _logged.Count);
        _time.Advance(TimeSpan.FromMinutes(10));
        _log.Report("10.1.0.1", "the peer does not use TLS", isOutbound: false);
        Assert.Equal(201, _logged.Count);
    }
}
