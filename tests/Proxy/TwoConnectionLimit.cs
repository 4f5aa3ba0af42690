using System.Net.Sockets;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests;

/// <summary>Checks a frontend that allows two connections per client address.</summary>
internal static class TwoConnectionLimit
{
    /// <summary>Asserts that a third connection is reset, and that a new one is served after another has closed.</summary>
    /// <param name="request">The first data that a client sends.</param>
    public static void AssertEnforced(ProxyFixture plane, Socket listener, string request)
    {
        plane.UseServers(listener);
        using var first = plane.Connect();
        using var second = plane.Connect();
        ProxyFixture.WaitUntil(() => plane.Www.Sessions == 2, "both to be there");

        using var third = plane.Connect();
        third.ExpectReset();
        first.Abort();
        ProxyFixture.WaitUntil(() => plane.Www.Sessions == 1, "the first to end");
        using var fourth = plane.Connect();
        fourth.SendText(request);

        ProxyFixture.WaitUntil(() => listener.Poll(0, SelectMode.SelectRead) && plane.Www.Sessions == 2, "the fourth to be served");
    }
}
