namespace HaActors.Proxy.Relay;

/// <summary>What a temporary file holds. It determines the file's share of the <see cref="SpoolSpace"/>.</summary>
internal enum SpoolUse
{
    /// <summary>A request body for PHP, which cannot be streamed instead. It may use all of each limit.</summary>
    ScriptUpload,

    /// <summary>A response. It leaves half of each limit to PHP.</summary>
    Response,

    /// <summary>A request body for an HTTP server. Together, these use at most half of what responses may use.</summary>
    Upload,
}
