using HaActors.Net.Model;
using HaActors.Proxy.Tls;

namespace HaActors.Proxy.Frontends;

/// <summary>What the active configuration says about an open HTTP connection.</summary>
internal enum AdmissionState : byte
{
    Admitted,

    /// <summary>Its frontend no longer serves HTTP on that endpoint. A request in flight gets the previous configuration.</summary>
    Leaving,

    /// <summary>A guard might reject it now, so it gets no further request.</summary>
    Refused,
}

/// <summary>
/// The latest configuration whose guards an HTTP connection has passed. Its requests never use a later one. Used only on the loop's thread.
/// </summary>
internal struct Admission(LoopFrontend frontend)
{
    /// <summary>Null for the session of a stream.</summary>
    public LoopFrontend? Frontend { get; private set; } = frontend;

    /// <summary>The client authentication that the connection has passed since its handshake, or null.</summary>
    public ClientAuthPolicy? ClientAuth { get; private set; }

    public AdmissionState State { get; private set; }

    /// <summary>Checks the connection against the active configuration, once its address and its handshake are known.</summary>
    /// <returns>True if this call has ended the admission.</returns>
    public bool Review(Session session)
    {
        if (Frontend is not { IsRetired: true } former || State != AdmissionState.Admitted || !session.IsEstablished)
            return false;
        if (former.Runtime.Latest is not { Http: not null } latest || !HasEndpoint(latest.Settings, former.Settings, session))
        {
            State = AdmissionState.Leaving;
            return true;
        }

        if (!KeepsSenders(latest.Settings, former.Settings) || !PassesRules(latest, session) || !PassesTls(latest, session))
        {
            State = AdmissionState.Refused;
            return true;
        }

        Frontend = latest;
        ClientAuth = latest.Tls?.PolicyFor(session.TlsServerName);
        return false;
    }

    /// <summary>Returns the value for a stream of the connection, which has only one request.</summary>
    public readonly Admission ForStream() => new() { ClientAuth = ClientAuth, State = State };

    private static bool HasEndpoint(FrontendSettings latest, FrontendSettings former, Session session) =>
        latest.Binds.SequenceEqual(former.Binds) || session.Client.LocalName.ToEndPoint().FindReceiver(latest.Binds) is not null;

    // The header has replaced the peer's address, so any other list may exclude the peer.
    private static bool KeepsSenders(FrontendSettings latest, FrontendSettings former) => latest.AcceptProxy == former.AcceptProxy
        && (latest.ProxySenders is not { } senders || (former.ProxySenders is { } earlier && earlier.SequenceEqual(senders)));

    private static bool PassesRules(LoopFrontend latest, Session session)
    {
        // The rules concern the other end of the connection, not the client of a trusted proxy's current request.
        var visitor = session.Visitor;
        session.Visitor = null;
        var passes = !latest.Limits.Guard.IsBanned(session.Endpoints.Source.AddressBytes) && latest.Rules?.StillAdmits(session) != false;
        session.Visitor = visitor;
        return passes;
    }

    private static bool PassesTls(LoopFrontend latest, Session session) =>
        latest.Tls is { } tls ? session.ClientAuth is { } established && tls.Admits(session.Client, established) : !session.IsTls;
}
