namespace HaActors.Net.Proxy;

/// <summary>Why the proxy ended a client's connection of HTTP/2.</summary>
public enum Http2Offence
{
    /// <summary>It broke the rules of RFC 9113.</summary>
    Protocol,

    /// <summary>It began requests only to take them back, or had the proxy do so, again and again.</summary>
    Resets,

    /// <summary>It sent one SETTINGS or PING frame after another, which all have to be answered.</summary>
    Questions,

    /// <summary>It sent one frame after another that says nothing.</summary>
    EmptyFrames,

    /// <summary>It sent a list of fields without end.</summary>
    EndlessFields,
}
