using System.Net;
using HaActors.Net.Model;
using HaActors.Proxy.Actions;
using HaActors.Proxy.Limits;
using HaActors.Proxy.Tests.Http;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.ProxyFixture;

namespace HaActors.Proxy.Tests.Rules;

/// <summary>Tests the rules that a frontend applies to a connection before reading from it.</summary>
public sealed class ConnectionRuleTests
{
    private static readonly HttpCondition Loopback = new HttpCondition.Source([IPNetwork.Parse("127.0.0.0/8")]);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Client_that_a_rule_rejects_is_reset_and_counted(bool isHttp)
    {
        using var plane = With(isHttp, new HttpRule(Loopback, new RejectAction()));
        plane.UseServers(plane.Listen());

        using var client = plane.Connect();

        client.ExpectReset();
        WaitUntil(() => plane.Www is { Denied: 1, Sessions: 0 }, "the count");
    }

    [Fact]
    public void Accept_rule_skips_all_later_rules_except_use_backend_rules()
    {
        using var plane = With(
            false,
            new HttpRule(Loopback, new AllowAction()),
            new HttpRule(null, new RejectAction()),
            new HttpRule(null, new UseBackendAction("other")));
        using var listener = plane.Listen();
        plane.Plane.ReplacePool(Pool(0, listener) with { Name = "other" });
        using var client = plane.Connect();
        client.SendText("hello");

        using var server = Accept(listener);

        server.Expect("hello");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Client_over_the_connection_limit_is_accepted_after_one_closes(bool isHttp)
    {
        using var plane = With(
            isHttp,
            new HttpRule(null, new TrackSourceAction("t", TimeSpan.FromSeconds(10))),
            new HttpRule(new HttpCondition.Connections("t", 2), new RejectAction()));
        using var listener = plane.Listen();
        TwoConnectionLimit.AssertEnforced(plane, listener, isHttp ? HttpProxyFixture.Get : "hello");
    }

    [Fact]
    public void Client_that_connects_too_often_is_rejected()
    {
        using var plane = With(
            false,
            new HttpRule(null, new TrackSourceAction("t", TimeSpan.FromHours(1))),
            new HttpRule(new HttpCondition.Rate("t", TimeSpan.FromHours(1), 2), new RejectAction()));
        plane.UseServers(plane.Listen());
        for (var i = 0; i < 2; i++)
            plane.Connect().Dispose();
        WaitUntil(() => plane.Www.Total == 2, "two to have come");

        using var third = plane.Connect();

        third.ExpectReset();
    }

    [Fact]
    public void Open_connections_are_counted_separately_for_each_client_address()
    {
        var open = new OpenConnections();
        UInt128 one = 1, two = 2;
        Assert.True(open.TryIncrement(one) && open.TryIncrement(one) && open.TryIncrement(two));

        open.Decrement(one);

        Assert.Equal((1, 1), (open.GetCount(one), open.GetCount(two)));
        open.Decrement(one);
        Assert.Equal((0, 1), (open.GetCount(one), open.GetCount(two)));
    }

    private static ProxyFixture With(bool isHttp, params HttpRule[] rules)
    {
        var plane = new ProxyFixture(loops: 1, http: isHttp ? new HttpSettings() : null);
        plane.Plane.OpenFrontend(plane.Frontend with { ConnectionRules = [.. rules] });
        return plane;
    }
}
