using HaActors.Host.Acme;
using static System.TimeSpan;

namespace HaActors.Host.Tests.Acme;

/// <summary>The peer h0 is responsible for the renewal and replicates the table, but never orders.</summary>
public sealed class RenewalDutyTests : AcmeTest
{
    [Theory]
    [InlineData(false, 2)]
    [InlineData(true, 32)]
    public async Task Overdue_renewal_is_taken_over(bool hasBegun, int minutes)
    {
        await RenewAsync();
        var renewer = AddIdlePeer();
        Node.Table.Write(Node.Table.RenewalOf(Id) with { IsOrdering = hasBegun }, "h0");

        await RunAsync(renewer, FromDays(61), FromMinutes(minutes - 1));
        Assert.Single(Ca.Orders);

        await RunAsync(renewer, FromMinutes(1));
        Assert.Equal(2, Ca.Orders.Count);
    }

    [Fact]
    public async Task Node_whose_clock_is_ahead_does_not_take_over_again_after_its_own_order()
    {
        await RenewAsync();
        var renewer = AddIdlePeer();
        Clock.Elapsed += FromDays(365);
        Node.Table.Write(Issued!, "h1");

        await RunAsync(renewer, FromDays(1), FromDays(1));

        Assert.Single(Ca.Orders);
    }

    private Renewer AddIdlePeer()
    {
        var table = Node.Table;
        table.Changed += _ => table.Peers = table.Peers with { Digests = table.Peers.Digests.SetItem("h0", table.Digest) };
        table.SetWantedCertificates([Id]);
        return new Renewer(Node);
    }

    private async Task RunAsync(Renewer renewer, params TimeSpan[] steps)
    {
        foreach (var step in steps)
        {
            Clock.Elapsed += step;
            await renewer.RunAsync(Settings, default).WaitAsync(FromMinutes(1));
        }
    }
}
