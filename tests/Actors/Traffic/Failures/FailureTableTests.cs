using System.Text;
using HaActors.Actors.Model;
using HaActors.Actors.Traffic.Failures;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Failures;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Traffic.Failures;

public sealed class FailureTableTests
{
    private readonly ManualClock _clock = new();
    private readonly FailureTable _table;

    public FailureTableTests() => _table = new FailureTable("h1", _clock);

    [Fact]
    public void Merging_an_older_version_of_a_failure_group_changes_nothing()
    {
        var older = Add("s1");
        Add("s1");

        _table.Merge(older);

        Assert.Equal(2, Assert.Single(_table.Read()).Count);
    }

    [Fact]
    public void Failure_group_expires_an_hour_after_its_last_failure()
    {
        Add("s1");
        _clock.Advance(TimeSpan.FromHours(1));

        Assert.Empty(_table.Read());
        Assert.Equal(1, Add("s1").Count);
    }

    [Fact]
    public void Full_table_evicts_the_oldest_failure_group_and_limits_the_requests_per_group()
    {
        for (var i = 0; i < FailureTable.MaxGroups; i++)
        {
            Add($"s{i}");
            _clock.Advance(TimeSpan.FromSeconds(1));
            Add("busy");
        }

        Assert.Equal(FailureTable.MaxGroups, _table.Read().Length);
        Assert.DoesNotContain(_table.Read(), group => group.Key.Server == "s0");
        Assert.Equal(FailureTable.MaxRequestsPerGroup, Add("busy").Latest.Length);
    }

    [Fact]
    public void Failure_kinds_beyond_the_limit_are_counted_as_other()
    {
        var recorder = new FailureRecorder();
        for (var i = 0; i < FailureRecorder.MaxKinds + 5; i++)
            recorder.Record(Kind($"s{i}"), default, default);

        Assert.Equal(5, recorder.Read().Single(failures => failures.Kind == FailureKind.Other).Count);
    }

    [Theory]
    [InlineData("GET /a;jsessionid=1 HTTP/1.1", "GET /a")]
    [InlineData("GET http://user:password@host/a/b?key=1 HTTP/1.1", "GET /a/b")]
    [InlineData("GET http://user:passw", "GET /")]
    [InlineData("", "")]
    public void Excerpt_of_a_failed_request_omits_credentials(string line, string shown)
    {
        var excerpt = default(RequestExcerpt);
        excerpt.Set(Encoding.ASCII.GetBytes(line));

        Assert.Equal(shown, excerpt.ToString());
    }

    private static FailureKind Kind(string server) => new("www", "app", server, 503, SessionOutcome.ConnectFailed, false);

    private FailureGroup Add(string server) => _table.Add(new FailureCount(Kind(server), 1, "", "GET /"));
}
