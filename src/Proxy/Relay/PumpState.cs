namespace HaActors.Proxy.Relay;

/// <summary>The state of a <see cref="Pump"/>.</summary>
internal enum PumpState : byte
{
    /// <summary>Nothing to do until an event.</summary>
    Waiting,

    /// <summary>The pump has more to do, but stopped to let other sessions run.</summary>
    Yielded,

    /// <summary>All data has been delivered.</summary>
    Finished,

    /// <summary>The source failed or ended prematurely. All data read from it has been delivered.</summary>
    SourceBroken,

    /// <summary>The sink failed. Undelivered data is lost.</summary>
    SinkBroken,

    /// <summary>The source sent invalid chunked coding.</summary>
    Malformed,

    /// <summary>The body exceeds <see cref="Pump.Limit"/>. The excess has not been delivered.</summary>
    TooLarge,
}
