namespace HaActors.Proxy.Backends;

/// <summary>What a slot in use shows about how busy its server is.</summary>
internal enum ServerWork : byte
{
    /// <summary>The response has not begun. The server may be working on it, or only holding a long poll.</summary>
    Request,

    /// <summary>A visitor waits for the server to make a page.</summary>
    Page,

    /// <summary>Nothing: the slot belongs to a download, a stream, or a request that waits for its client.</summary>
    None,
}
