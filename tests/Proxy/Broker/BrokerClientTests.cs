using HaActors.Net.Native;
using HaActors.Proxy.Broker;

namespace HaActors.Proxy.Tests.Broker;

/// <summary>The test is the broker, so it can lose a request or reply late.</summary>
public sealed class BrokerClientTests : IDisposable
{
    private readonly (int Receiver, int Sender) _queue = UnixSockets.CreatePair(UnixSocketType.SequencedPackets);
    private readonly BrokerClient _client;

    public BrokerClientTests() => _client = new BrokerClient(_queue.Sender);

    public void Dispose() => FileDescriptor.CloseAll([_queue.Receiver, _queue.Sender]);

    [Fact]
    public async Task Request_that_a_broker_has_lost_is_repeated()
    {
        var call = CallAsync();

        _ = FileDescriptor.Close(TakeRequest());
        Reply(TakeRequest(), 1);

        Assert.Equal((byte)1, await call);
    }

    [Fact]
    public async Task Late_reply_does_not_reach_the_next_request()
    {
        var first = CallAsync();
        var late = TakeRequest();
        Reply(TakeRequest(), 1);
        Assert.Equal((byte)1, await first);

        Reply(late, 1);
        var second = CallAsync();
        _ = FileDescriptor.Close(TakeRequest());
        Reply(TakeRequest(), 2);

        Assert.Equal((byte)2, await second);
    }

    [Fact]
    public void Channel_is_reused_without_the_rest_of_an_oversized_reply()
    {
        var channels = new ReplyChannels();
        var channel = channels.Rent()!.Value;
        UnixSockets.Send(channel.Sender, [1, 2]);
        Assert.Equal(1, UnixSockets.Receive(channel.Receiver, new byte[1], out _));

        channels.Return(channel, isAnswered: true);

        Assert.Equal(1, UnixSockets.Send(channel.Sender, [3]));
        Assert.Equal(channel, channels.Rent());
        var next = new byte[1];
        UnixSockets.Receive(channel.Receiver, next, out _);
        Assert.Equal([3], next);
        channel.Close();
    }

    private static void Reply(int request, byte result)
    {
        UnixSockets.Send(request, [result]);
        _ = FileDescriptor.Close(request);
    }

    private Task<byte?> CallAsync() => Task.Factory
        .StartNew(() => _client.Call(BrokerRequest.Syslog, [], out _), default, TaskCreationOptions.LongRunning, TaskScheduler.Default)
        .WaitAsync(ProxyFixture.TestTimeout);

    private int TakeRequest()
    {
        var reply = -1;
        ProxyFixture.WaitUntil(() => UnixSockets.Receive(_queue.Receiver, new byte[64], out reply, waits: false) > 0, "a request arrives");
        return reply;
    }
}
