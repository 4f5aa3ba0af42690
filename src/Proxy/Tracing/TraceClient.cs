using System.Text;
using HaActors.Net.Native.Network;
using HaActors.Net.Traffic;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Core;
using HaActors.Proxy.Frontends;
using HaActors.Proxy.Limits;
using HaActors.Proxy.Pipeline;
using HaActors.Proxy.Rules;
using HaActors.Proxy.Tls;

namespace HaActors.Proxy.Tracing;

/// <summary>The hypothetical client of a route trace. It has a valid certificate if its server name requires one.</summary>
internal sealed class TraceClient(EventLoop loop, LoopFrontend frontend, RouteQuery query) : IPipelineClient
{
    private readonly byte[] _serverName = Encoding.ASCII.GetBytes(query.ServerName);

    public RouteTrace Trace { get; } = new();

    public long Id => 0;

    public string FrontendName => frontend.Name;

    public Connection Connection { get; } = new(loop);

    public SocketName Source => Visitor?.Address ?? new(query.Client.GetAddressBytes(), 0);

    public SocketName Destination => new(query.Destination);

    public bool IsTls => Visitor?.UsesTls ?? _serverName.Length > 0;

    public Visitor? Visitor { get; set; }

    public ReadOnlySpan<byte> TlsServerName => _serverName;

    public ClientAuthPolicy? ClientAuth => frontend.Tls?.PolicyFor(_serverName);

    public (bool Exist, bool IsClientHello) FirstBytes => (true, IsTls);

    public bool IsAcceptedByRule { get; set; }

    public LimitDecision LimitDecision { get; set; }

    public void TrackConnection(OpenConnections open) => Trace.Count(open);

    public void TrackRequest(OpenConnections open) => Trace.Count(open);

    public bool IsAuthenticatedFor(LoopBackend backend) => IsTls && ClientAuth?.Settings is { CaFile: not null, IsRequired: true };

    public void ResumeRequest() => throw new NotSupportedException("A traced request is never suspended.");
}
