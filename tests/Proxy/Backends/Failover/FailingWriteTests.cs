using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Backends.Failover;

namespace HaActors.Proxy.Tests.Backends.Failover;

/// <summary>Tests the policy in virtual time, with two servers that have both just handled a read and a write.</summary>
public sealed class FailingWriteTests
{
    private static readonly uint Read = RequestClasses.Classify(1, "/orders"u8, []);
    private static readonly uint Write = RequestClasses.Classify(2, "/orders"u8, []);
    private static readonly uint OtherWrite = RequestClasses.Classify(2, "/login"u8, []);

    private readonly FailoverPolicy _policy = new();
    private readonly ServerRecord _bad = new();
    private readonly ServerRecord _good = new();
    private long _now = 1_000_000;

    public FailingWriteTests()
    {
        _policy.SetServers([_bad, _good], _now);
        foreach (var server in new[] { _bad, _good })
        {
            Respond(server, Read, 200);
            Respond(server, Write, 200);
        }
    }

    [Fact]
    public void Successes_of_one_kind_do_not_hide_failures_of_the_other()
    {
        FailAmongSuccesses(Read, Write);
        Assert.Equal((ServerFault.Errors, false), (_bad.Fault, _bad.FailsWrites));
    }

    [Fact]
    public void Only_writes_are_trials_of_a_server_that_fails_writes()
    {
        FailAmongSuccesses(Write, Read);
        _now += 5000;
        Assert.Equal(ServerRank.Responding, _policy.RankOf(_bad, TrialUse.Safe, _now));
        Assert.Equal(ServerRank.Preferred, _policy.RankOf(_bad, TrialUse.Write, _now));

        Respond(_bad, Read, 200, times: 50);
        Respond(_bad, Write, 200, times: 4);
        Assert.Equal((ServerFault.Errors, true), (_bad.Fault, _bad.FailsWrites));
        Respond(_bad, Write, 200);
        Assert.Equal((ServerFault.None, false), (_bad.Fault, _bad.FailsWrites));
    }

    [Theory]
    [InlineData(500, ServerFault.Errors, true)]
    [InlineData(200, ServerFault.None, false)]
    public void First_write_after_a_lapse_decides(int status, ServerFault fault, bool failsWrites)
    {
        FailAmongSuccesses(Write, Read);
        _policy.OnSecond(0, _now += 31_000);
        Respond(_bad, Read, 200, times: 50);
        Assert.Equal((ServerFault.None, true), (_bad.Fault, _bad.FailsWrites));

        Respond(_good, Write, 200);
        Respond(_bad, Write, status);
        Assert.Equal((fault, failsWrites), (_bad.Fault, _bad.FailsWrites));
    }

    [Fact]
    public void Write_that_breaks_everywhere_makes_no_suspect_of_the_server_that_gets_it_first()
    {
        for (var i = 0; i < 20; i++)
        {
            Respond(_bad, Read, 200, times: 6);
            Respond(_bad, Write, 500);
            Respond(_good, OtherWrite, 200);
        }

        Assert.False(_policy.HasSuspects);
    }

    [Fact]
    public void Server_that_fails_everything_recovers_by_reads()
    {
        Respond(_bad, Read, 500);
        for (var i = 0; i < 3; i++)
        {
            Respond(_good, Write, 200);
            Respond(_bad, Write, 500);
        }

        Assert.Equal(ServerFault.Errors, _bad.Fault);
        Respond(_bad, Read, 200, times: 5);
        Assert.False(_policy.HasSuspects);
    }

    private void FailAmongSuccesses(uint failing, uint working)
    {
        for (var i = 0; i < 3; i++)
        {
            Assert.False(_policy.HasSuspects);
            Respond(_bad, working, 200, times: 6);
            Respond(_good, failing, 200);
            Respond(_bad, failing, 500);
        }
    }

    private void Respond(ServerRecord server, uint requestClass, int status, int times = 1)
    {
        for (var i = 0; i < times; i++)
            _policy.OnResponse(new Attempt(server, requestClass, ++_now, IsWrite: requestClass != Read), status, _now);
    }
}
