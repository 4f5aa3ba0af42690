namespace HaActors.Net.Wire.Http2;

/// <summary>HTTP/2 frame types, RFC 9113 section 6. Unknown types must be ignored.</summary>
public enum FrameType : byte
{
    Data = 0,
    Headers = 1,
    Priority = 2,
    ResetStream = 3,
    Settings = 4,
    PushPromise = 5,
    Ping = 6,
    GoAway = 7,
    WindowUpdate = 8,
    Continuation = 9,

    /// <summary>RFC 9218 section 7.1.</summary>
    PriorityUpdate = 16,
}

/// <summary>HTTP/2 frame flags. The meaning of a bit depends on the frame type.</summary>
[Flags]
public enum FrameFlags : byte
{
    None = 0,

    /// <summary>DATA and HEADERS: the sender's last frame on the stream.</summary>
    EndStream = 0x1,

    /// <summary>SETTINGS and PING: an acknowledgement.</summary>
    Ack = 0x1,

    /// <summary>HEADERS and CONTINUATION: the header block is complete.</summary>
    EndHeaders = 0x4,

    Padded = 0x8,

    /// <summary>HEADERS: the payload starts with five bytes of priority data.</summary>
    Priority = 0x20,
}

/// <summary>Why a stream or a connection ends, RFC 9113 section 7.</summary>
public enum Http2Error : uint
{
    None = 0,
    Protocol = 1,
    Internal = 2,
    FlowControl = 3,
    SettingsTimeout = 4,
    StreamClosed = 5,
    FrameSize = 6,
    RefusedStream = 7,
    Cancel = 8,
    Compression = 9,
    Connect = 10,
    EnhanceYourCalm = 11,
    InadequateSecurity = 12,
    Http11Required = 13,
}

/// <summary>The parameters of SETTINGS frames, RFC 9113 section 6.5.2 and RFC 8441 section 3. Others have to be ignored.</summary>
public enum Http2Setting : ushort
{
    HeaderTableSize = 1,
    EnablePush = 2,
    MaxConcurrentStreams = 3,
    InitialWindowSize = 4,
    MaxFrameSize = 5,
    MaxHeaderListSize = 6,
    EnableConnectProtocol = 8,

    /// <summary>RFC 9218 section 2.1.</summary>
    NoRfc7540Priorities = 9,
}
