using System.Net;
using HaActors.Host.Peers;

namespace HaActors.Host.Tests.Peers;

public sealed class PendingHandshakesTests
{
    private readonly PendingHandshakes<string> _pending = new();

    [Fact]
    public void Address_at_its_pending_handshake_limit_can_connect_again_when_one_handshake_ends()
    {
        Connect(1, PendingHandshakes<string>.MaxPerAddress);
        Assert.Equal((false, null), Admit(1, "newcomer"));
        Assert.Equal((true, null), Admit(2, "other"));
        _pending.Remove("1/3");
        Assert.Equal((true, null), Admit(1, "newcomer"));
        Assert.Equal((false, null), Admit(1, "next"));
    }

    [Fact]
    public void Full_table_evicts_the_oldest_pending_handshake_and_never_a_completed_one()
    {
        for (var host = 0; host < PendingHandshakes<string>.MaxTotal; host++)
            Connect(host, 1);
        Assert.Equal((true, "0/0"), Admit(200, "newcomer"));
        _pending.Remove("newcomer");
        for (var host = 0; host < PendingHandshakes<string>.MaxTotal * 2; host++)
            Assert.NotEqual("newcomer", Admit(host % 200, $"again {host}").Ended);
    }

    private void Connect(int host, int connections)
    {
        for (var i = 0; i < connections; i++)
            Assert.Equal((true, null), Admit(host, $"{host}/{i}"));
    }

    private (bool IsIn, string? Ended) Admit(int host, string connection)
    {
        var (isIn, instead) = _pending.Admit(IPAddress.Parse($"10.0.0.{host}"), connection);
        return (isIn, instead?.Connection);
    }
}
