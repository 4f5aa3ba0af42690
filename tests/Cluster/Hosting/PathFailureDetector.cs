using Akka.Event;
using Akka.Remote;

namespace HaActors.Cluster.Tests.Hosting;

/// <summary>Suspects a node exactly while it is cut off or has ended, however late its heartbeats are.</summary>
public sealed class PathFailureDetector : PhiAccrualFailureDetector
{
    private readonly int _ownPort;

    public PathFailureDetector(Akka.Configuration.Config config, EventStream events)
        : base(config, events) => _ownPort = config.GetInt("own-port");

    public override bool IsAvailable => TestNetwork.Listening.GetValueOrDefault(Port) && !TestNetwork.IsCut(_ownPort, Port);

    private int Port => Akka.Actor.Address.Parse(Address).Port!.Value;
}
