using HaActors.Net.Native.Network;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Core;
using HaActors.Proxy.Frontends;
using HaActors.Proxy.Limits;
using HaActors.Proxy.Rules;
using HaActors.Proxy.Tls;

namespace HaActors.Proxy.Pipeline;

/// <summary>The client of a previewed request. Rules see it as the real one, but cannot count or change it.</summary>
internal sealed class PreviewClient : IPipelineClient
{
    public IPipelineClient Sender { get; set; } = null!;

    public RouteTrace Trace { get; } = new() { IsPreview = true };

    public long Id => Sender.Id;

    public string FrontendName => Sender.FrontendName;

    public Connection Connection => Sender.Connection;

    public SocketName Source => Visitor?.Address ?? Sender.Source;

    public SocketName Destination => Sender.Destination;

    public bool IsTls => Sender.IsTls;

    public Visitor? Visitor { get; set; }

    public ReadOnlySpan<byte> TlsServerName => Sender.TlsServerName;

    public ClientAuthPolicy? ClientAuth => Sender.ClientAuth;

    public (bool Exist, bool IsClientHello) FirstBytes => Sender.FirstBytes;

    public bool IsAcceptedByRule
    {
        get => Sender.IsAcceptedByRule;
        set => throw new NotSupportedException("A preview runs no connection rules.");
    }

    public LimitDecision LimitDecision => default;

    public void TrackConnection(OpenConnections open)
    {
    }

    public void TrackRequest(OpenConnections open)
    {
    }

    public bool IsAuthenticatedFor(LoopBackend backend) => Sender.IsAuthenticatedFor(backend);

    public void ResumeRequest() => throw new NotSupportedException("A preview is never suspended.");
}
