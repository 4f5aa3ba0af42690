using HaActors.Net.Traffic.Stats;

namespace HaActors.Net.Traffic;

/// <summary>What the proxy has refused to do for a request.</summary>
public enum RefusalKind
{
    None,

    /// <summary>To send or run a file that is not readable.</summary>
    File,

    /// <summary>To follow a link out of a root.</summary>
    Link,

    /// <summary>To run a script that the settings exclude.</summary>
    Script,

    /// <summary>To store a request's body.</summary>
    NoSpace,

    /// <summary>To forward a response that names a file instead of containing it.</summary>
    InternalRedirect,

    /// <summary>To list a folder that hangs or cannot be read.</summary>
    Listing,
}

/// <summary>The key by which failed requests or connections are grouped.</summary>
/// <param name="Backend">Empty if no backend was selected. Likewise, <paramref name="Server"/> is empty if no server was selected.</param>
/// <param name="Status">The HTTP status that the client received, or 0.</param>
/// <param name="IsDenied">True if a rule or limit rejected a well-formed request.</param>
public readonly record struct FailureKind(string Frontend, string Backend, string Server, int Status, SessionOutcome Outcome, bool IsDenied)
{
    /// <summary>
    /// The kind under which new kinds of failure are counted once a <c>FailureRecorder</c> has reached its limit of distinct kinds.
    /// </summary>
    public static readonly FailureKind Other = new("", "", "", 0, default, false);

    /// <summary>True if the request ended at the login service of the site that <see cref="Backend"/> belongs to.</summary>
    public bool IsLogin { get; init; }

    /// <summary>True if PHP has written to its error stream. The request may have succeeded.</summary>
    public bool IsPhpMessage { get; init; }

    /// <summary>True if that stream belongs to the program of a backend with <c>fastcgi-env</c> instead.</summary>
    public bool IsProgram { get; init; }

    /// <summary>True for requests that have not ended. The count is then their current number.</summary>
    public bool IsWaiting { get; init; }

    /// <summary>If set, <see cref="FailureCount.Message"/> has the explanation.</summary>
    public RefusalKind Refusal { get; init; }

    /// <summary>Whether the reason of a cause is a message that differs from one failure to the next.</summary>
    public static bool HasOwnMessage(string cause) =>
        cause is "php-error" or "file-refused" or "script-refused" or "no-space" or "internal-redirect" or "listing-failed";

    /// <summary>Returns a stable keyword for scripts and an explanation for operators.</summary>
    public (string Cause, string Reason) Explain() => Outcome switch
    {
        _ when this == Other => ("other", "Too many different errors occurred within a second. The access log lists each of them."),
        _ when IsPhpMessage && IsProgram => ("php-error", "The program has sent messages to the node's log."),
        _ when IsPhpMessage => ("php-error", "PHP has sent messages to the node's log."),
        _ when Refusal == RefusalKind.File => ("file-refused", ""),
        _ when Refusal == RefusalKind.Link => ("link-refused", ""),
        _ when Refusal == RefusalKind.Script => ("script-refused", ""),
        _ when Refusal == RefusalKind.NoSpace => ("no-space", ""),
        _ when Refusal == RefusalKind.InternalRedirect => ("internal-redirect", ""),
        _ when Refusal == RefusalKind.Listing => ("listing-failed", ""),
        _ when IsDenied => ("denied", "A rule or limit rejected the request."),
        _ when IsWaiting => ("waiting", "This many requests were waiting, and none had got a response for 8 s. They may be long polls."),
        SessionOutcome.ClientReset when Status == 0 => ("abandoned", "The client left after waiting at least 1 s for the response."),
        _ when IsLogin => ("login-service", $"The login service failed. {(this with { IsLogin = false, Server = "-" }).Explain().Reason}"),
        SessionOutcome.NoServer when Backend.Length == 0 =>
            ("no-backend", "No rule selected a backend, and the frontend has no default backend."),
        SessionOutcome.NoServer => ("no-server", "The backend has no usable server: all are down, drained or in maintenance."),
        SessionOutcome.ConnectFailed => ("connect-failed", "The server refused the connection or was unreachable."),
        SessionOutcome.ConnectTimeout => ("connect-timeout", "The server did not accept the connection within timeout-connect."),
        SessionOutcome.QueueTimeout => ("queue-timeout", "All servers stayed at their maxconn until timeout-queue expired."),
        SessionOutcome.ServerTimeout => ("server-timeout", "The server sent nothing for timeout-server. In a site, that key is timeout."),
        SessionOutcome.ServerReset => ("server-reset", "The server closed or reset the connection prematurely."),
        SessionOutcome.ServerDown when Server.Length == 0 =>
            ("folder", "The backend's folder is missing, cannot be read or does not respond. The status has the cause."),
        SessionOutcome.ServerDown => ("server-down", "The session was closed because its server was marked down."),
        SessionOutcome.ServerHandshakeFailed => ("server-tls", "The TLS handshake with the server failed. Check its certificate."),
        SessionOutcome.BadResponse =>
            ("bad-response", "The server's response was not valid in its protocol. Check the server's port, TLS and PROXY settings."),
        SessionOutcome.BadRequest => ("bad-request", "The client's request was malformed, too large or not permitted."),
        SessionOutcome.BadHeader => ("bad-proxy-header", "The peer sent no valid PROXY header, or is not in accept-proxy-from."),
        SessionOutcome.RequestTimeout => ("request-timeout", "The client did not send a complete request in time."),
        SessionOutcome.HandshakeFailed => ("client-tls", "The TLS handshake with the client failed."),
        SessionOutcome.HeadersTooLarge =>
            ("headers-too-large", "The response headers, with those from rules or a login service, exceed node.bufsize or 101 fields."),
        SessionOutcome.NoResources => ("no-resources", "The node ran out of file descriptors, memory or queue space."),
        SessionOutcome.Killed => ("killed", "An operator or a shutdown closed the session."),
        SessionOutcome.Evicted => ("evicted", "The frontend was nearly full and closed a client that had sent no complete request."),
        SessionOutcome.OverBudget => ("over-budget", "The node was short of memory or file descriptors and closed a stalled client."),
        SessionOutcome.InternalError => ("internal-error", "A fault in HaActors ended the session. The node's log has the details."),
        _ when Server.Length == 0 => ("rule-status", "A rule responded with this status."),
        _ => ("server-status", "The server itself responded with this status. Check the server's log."),
    };
}
