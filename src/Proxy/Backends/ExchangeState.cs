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

    /// <summary>Connecting to the server, including the TLS handshake.</summary>
    Connecting,

    /// <summary>The owner may use the server connection.</summary>
    Open,
}

/// <summary>The owner of an exchange: a session, or one of its requests in progress.</summary>
internal interface IExchangeOwner
{
    /// <summary>
    /// Called when the server connection is ready, so the owner can send its initial data. A call of <see cref="Process"/> follows.
    /// </summary>
    void OnConnected();

    /// <summary>
    /// Makes as much progress as possible. Called when the exchange advances or fails, or its server connection has an event.
    /// </summary>
    void Process();
}
