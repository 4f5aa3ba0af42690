using System.Net.Sockets;
using Akka.Actor;

namespace HaActors.Engine.Tests;

/// <summary>Message size limits between nodes, and the effect of unauthenticated clients on the cluster port.</summary>
public sealed class RemotingTests
{
    /// <summary>The product compresses plans and reports of 100 kB or more, and sends tables in chunks below that size.</summary>
    [Fact]
    public async Task Message_of_120_kB_is_delivered_and_an_oversized_message_does_not_block_later_messages()
    {
        await using var pair = new RemotePair();
        var receiver = new Probe(pair.B, "receiver");
        var remote = await RemotePair.Resolve(pair.A, pair.B, "/user/receiver");

        remote.Tell(new byte[120_000]);
        remote.Tell(new byte[10_000_000]);
        remote.Tell("small");

        Assert.Equal(120_000, (await receiver.Expect<byte[]>()).Length);
        await receiver.Expect("small");
    }

    [Theory]
    [InlineData("474554202f20485454502f312e310d0a0d0a")]   // GET / HTTP/1.1
    [InlineData("ffffffffffffffffffffffffffffffff")]       // a length of 4 GiB, or of -1
    [InlineData("00000000")]                               // a frame without content
    [InlineData("")]
    public async Task Invalid_clients_on_the_remoting_port_do_not_disturb_the_peers(string hex)
    {
        await using var pair = new RemotePair();
        var clients = new List<TcpClient>();
        try
        {
            for (var i = 0; i < 50; i++)
            {
                var client = new TcpClient();
                clients.Add(client);
                await client.ConnectAsync("127.0.0.1", RemotePair.AddressOf(pair.B).Port!.Value);
                await client.GetStream().WriteAsync(Convert.FromHexString(hex));
            }

            var probe = new Probe(pair.B, "served");
            (await RemotePair.Resolve(pair.A, pair.B, "/user/served")).Tell("still there?");
            await probe.Expect("still there?");
        }
        finally
        {
            clients.ForEach(client => client.Dispose());
        }
    }
}
