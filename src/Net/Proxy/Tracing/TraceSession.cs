using System.Text;
using HaActors.Net.Native;
using HaActors.Net.Native.Network;
using HaActors.Net.Proxy.Backends;
using HaActors.Net.Proxy.Core;
using HaActors.Net.Proxy.Frontends;
using HaActors.Net.Proxy.Log;
using HaActors.Net.Proxy.Rules;
using HaActors.Net.Proxy.Rules.Auth;
using HaActors.Net.Proxy.Stats;

namespace HaActors.Net.Proxy.Tracing;

/// <summary>The client that rules see during a route trace. It has no socket and is not registered with its loop.</summary>
internal sealed class TraceSession : Session, IRequestState
{
    private readonly byte[] _serverName;
    private readonly string _frontend;
    private RequestId _id;

    public TraceSession(EventLoop loop, string frontend, RouteQuery query)
        : base(loop)
    {
        _frontend = frontend;
        _serverName = Encoding.ASCII.GetBytes(query.ServerName);
        FirstBytes = (Exist: true, IsClientHello: IsTls);
        Endpoints.Set(new SocketName(query.Client.GetAddressBytes(), 0), new SocketName(query.Destination));
    }

    /// <summary>Null until the trace has selected a backend.</summary>
    public string? BackendName { get; set; }

    public override (string Frontend, string? Backend, string? Server) Names => (_frontend, BackendName, null);

    public override bool IsTls => _serverName.Length > 0;

    public override ReadOnlySpan<byte> TlsServerName => _serverName;

    public override IRequestState RequestState => this;

    public override Exchange Exchange => throw new NotSupportedException();

    public override SessionPhase? CurrentPhase => null;

    RequestAuthentication? IRequestState.Authentication => null;

    ref RequestId IRequestState.Id => ref _id;

    RequestAuthentication IRequestState.BeginAuthentication() => throw new NotSupportedException();

    public override void OnEvent(EpollEvents events) => throw new NotSupportedException();

    public override void Kill(SessionOutcome outcome) => throw new NotSupportedException();

    public override void Process() => throw new NotSupportedException();

    public override void Expire() => throw new NotSupportedException();
}
