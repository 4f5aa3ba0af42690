namespace HaActors.Proxy.Backends;

/// <summary>The state of an <see cref="Exchange"/>.</summary>
internal enum ExchangeState : byte
{
    /// <summary>No server has been requested, or everything has been released.</summary>
    None,

    /// <summary>Waiting for a server slot.</summary>
    Queued,

    /// <summary>Waiting before retrying the server that has just failed.</summary>
    Pausing,

    /// <summary>Waiting, without a slot, for any server to accept connections again.</summary>
    Holding,

    /// <summary>Connecting to the server, including the TLS handshake.</summary>
    Connecting,

    /// <summary>
    /// Connected to a server that may be restarting, with the request still unsent. A port forwarder such as Docker's accepts connections
    /// and closes them until the application listens. Such a close counts as a refusal.
    /// </summary>
    Settling,

    /// <summary>The owner may use the server connection.</summary>
    Open,
}

/// <summary>How long an exchange may be held while no server accepts it.</summary>
internal enum HoldLimit
{
    /// <summary>Not at all, because there is another response or no client.</summary>
    None,

    /// <summary>Only as long as retries would take, because there is a maintenance page or the frontend needs the slot.</summary>
    Brief,

    Full,
}

/// <summary>The owner of an exchange: a session, or one of its requests in progress.</summary>
internal interface IExchangeOwner
{
    HoldLimit HoldLimit => HoldLimit.None;

    /// <summary>
    /// Called when the server connection is ready, so the owner can send its initial data. A call of <see cref="Process"/> follows.
    /// </summary>
    void OnConnected();

    /// <summary>Called before an open connection is given up for another attempt. The owner must schedule its own processing.</summary>
    void Rewind()
    {
    }

    /// <summary>With <c>balance = user</c>: the server's machine no longer responds, so the owner must disconnect.</summary>
    void OnServerLost()
    {
    }

    /// <summary>
    /// Makes as much progress as possible. Called when the exchange advances or fails, or its server connection has an event.
    /// </summary>
    void Process();
}
