namespace HaActors.Net.Traffic.Stats;

/// <summary>Why a session ended. Every accepted connection ends with exactly one outcome.</summary>
public enum SessionOutcome : byte
{
    /// <summary>Both sides closed normally, the client first.</summary>
    ClientClosed,

    /// <summary>Both sides closed normally, the server first.</summary>
    ServerClosed,

    /// <summary>The client connection failed (RST, unreachable).</summary>
    ClientReset,

    /// <summary>The server connection failed (RST, unreachable).</summary>
    ServerReset,

    /// <summary>The client was silent for longer than its timeout.</summary>
    ClientTimeout,

    /// <summary>The server was silent for longer than its timeout.</summary>
    ServerTimeout,

    /// <summary>No server accepted a connection: every server that was tried refused it or was unreachable.</summary>
    ConnectFailed,

    /// <summary>Like <see cref="ConnectFailed"/>, but the last attempt timed out.</summary>
    ConnectTimeout,

    /// <summary>The pool of the backend was empty.</summary>
    NoServer,

    /// <summary>The node had no descriptors or memory left for the session.</summary>
    NoResources,

    /// <summary>An operator or a shutdown ended the session.</summary>
    Killed,

    /// <summary>No server slot became free before the queue timeout.</summary>
    QueueTimeout,

    /// <summary>The server was marked down and is configured to close its sessions in that case.</summary>
    ServerDown,

    /// <summary>Mode http: the request was invalid, too large or denied by a rule. The client got an error response.</summary>
    BadRequest,

    /// <summary>Mode http: the request head did not arrive in time.</summary>
    RequestTimeout,

    /// <summary>Mode http: the server's response was invalid.</summary>
    BadResponse,

    /// <summary>The client's TLS handshake failed, or the client did not use TLS.</summary>
    HandshakeFailed,

    /// <summary>The client did not begin with the PROXY header that the frontend demands.</summary>
    BadHeader,

    /// <summary>Like <see cref="ConnectFailed"/>, but the last server accepted the connection and then failed the TLS handshake.</summary>
    ServerHandshakeFailed,

    /// <summary>
    /// The connection was evicted to make room for a new client before it had completed its PROXY header, TLS handshake or first request.
    /// See <c>PendingConnections</c>.
    /// </summary>
    Evicted,

    /// <summary>The session made no progress and was evicted, because the node was short of memory or descriptors.</summary>
    OverBudget,

    /// <summary>An exception in the proxy ended the session.</summary>
    InternalError,

    /// <summary>A response head exceeded a limit of the proxy. It does not count as a failure of the server.</summary>
    HeadersTooLarge,
}

/// <summary>The phase of a session, also logged when it ends.</summary>
public enum SessionPhase
{
    /// <summary>Waiting for the client's initial data or request.</summary>
    Request,

    /// <summary>Waiting for a server slot.</summary>
    Queue,

    /// <summary>Connecting to a server.</summary>
    Connect,

    /// <summary>Mode http: waiting for the response head.</summary>
    Response,

    /// <summary>Forwarding data.</summary>
    Data,

    /// <summary>The server has finished sending, and the client is still receiving.</summary>
    Last,
}
