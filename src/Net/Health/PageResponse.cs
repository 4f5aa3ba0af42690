namespace HaActors.Net.Health;

/// <summary>The response to one request of a site's monitor.</summary>
public sealed record PageResponse(int Status)
{
    /// <summary>The Location header of a redirect, or null.</summary>
    public string? Location { get; init; }

    /// <summary>True if a redirect has a Set-Cookie header.</summary>
    public bool SetsCookie { get; init; }

    /// <summary>True if the request has failed only for the expected text.</summary>
    public bool LacksText { get; init; }

    /// <summary>How long the monitor has read a body that did not end. That time is no work of the server.</summary>
    public TimeSpan OpenTime { get; init; }
}
