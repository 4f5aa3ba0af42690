namespace HaActors.Net.Traffic.Stats;

/// <summary>The reason why the proxy closed a client's HTTP/2 connection.</summary>
public enum Http2Abuse
{
    /// <summary>The client violated RFC 9113.</summary>
    Protocol,

    /// <summary>The client repeatedly reset its requests or provoked resets by the proxy.</summary>
    Resets,

    /// <summary>The client sent a flood of SETTINGS or PING frames, each of which requires an acknowledgement.</summary>
    ControlFrames,

    /// <summary>The client sent a flood of empty frames.</summary>
    EmptyFrames,

    /// <summary>The client sent an endless header block.</summary>
    HeaderFlood,
}
