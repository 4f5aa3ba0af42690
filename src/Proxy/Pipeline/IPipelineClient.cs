using HaActors.Proxy.Backends;
using HaActors.Proxy.Frontends;
using HaActors.Proxy.Rules;
using HaActors.Proxy.Tls;

namespace HaActors.Proxy.Pipeline;

/// <summary>The sender of a request, as stages see it.</summary>
internal interface IPipelineClient : IRuleClient
{
    /// <summary>The result of checking the connection against the client limits.</summary>
    LimitDecision LimitDecision { get; }

    /// <summary>Null unless the request comes from a trusted proxy.</summary>
    Visitor? Visitor { get; set; }

    /// <summary>How the client was authenticated in the TLS handshake; null without TLS.</summary>
    ClientAuthPolicy? ClientAuth { get; }

    /// <summary>True if the client has sent a certificate, or has authenticated a connection to a server of the backend.</summary>
    bool IsAuthenticatedFor(LoopBackend backend);

    /// <summary>Schedules the suspended request to continue.</summary>
    void ResumeRequest();
}
