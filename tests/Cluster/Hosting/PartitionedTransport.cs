using Akka.Actor;
using Akka.Remote.Transport;
using Google.Protobuf;
using HaActors.Host.Peers;

namespace HaActors.Cluster.Tests.Hosting;

/// <summary>
/// The shipped transport, without the frames on a cut path. The end that has connected drops them in both directions, because only it
/// knows both nodes. Akka's throttler would change the addresses' scheme, which a node's separate queries do not support.
/// </summary>
public sealed class PartitionedTransport : Transport
{
    private readonly PeerTransport _inner;
    private readonly int _port;

    public PartitionedTransport(ActorSystem system, Akka.Configuration.Config config)
    {
        _inner = new PeerTransport(system, config);
        _port = config.GetInt("port");
        (System, Config) = (system, config);
        SchemeIdentifier = _inner.SchemeIdentifier;
        MaximumPayloadBytes = _inner.MaximumPayloadBytes;
    }

    public override Task<(Address, TaskCompletionSource<IAssociationEventListener>)> Listen()
    {
        TestNetwork.Listening[_port] = true;
        return _inner.Listen();
    }

    public override bool IsResponsibleFor(Address remote) => true;

    public override async Task<AssociationHandle> Associate(Address remoteAddress)
    {
        if (IsCut())
            throw new InvalidAssociationException($"no route to {remoteAddress}");
        var connection = new Connection(await _inner.Associate(remoteAddress), IsCut);
        _ = connection.StartReadingAsync();
        return connection;

        bool IsCut() => TestNetwork.IsCut(_port, remoteAddress.Port!.Value);
    }

    public override Task<bool> Shutdown()
    {
        TestNetwork.Listening[_port] = false;
        return _inner.Shutdown();
    }

    private sealed class Connection(AssociationHandle inner, Func<bool> isCut)
        : AssociationHandle(inner.LocalAddress, inner.RemoteAddress), IHandleEventListener
    {
        private IHandleEventListener? _listener;

        public async Task StartReadingAsync()
        {
            _listener = await ReadHandlerSource.Task;
            inner.ReadHandlerSource.SetResult(this);
        }

        public override bool Write(ByteString payload) => isCut() || inner.Write(payload);

        public void Notify(IHandleEvent ev)
        {
            if (ev is not InboundPayload || !isCut())
                _listener!.Notify(ev);
        }

#pragma warning disable CS0672 // Akka calls only this overload.
        public override void Disassociate() => ((PeerConnection)inner).CloseAsync();
#pragma warning restore CS0672
    }
}
