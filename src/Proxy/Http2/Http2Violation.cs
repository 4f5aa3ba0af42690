using HaActors.Net.Traffic.Stats;
using HaActors.Net.Wire.Http2;

namespace HaActors.Proxy.Http2;

/// <summary>A reason for closing the HTTP/2 connection of a client or server (RFC 9113 sections 5.4.1 and 10.5).</summary>
/// <param name="Description">For the log.</param>
/// <param name="Error">The error code of the GOAWAY frame.</param>
/// <param name="Offence">The abuse counter that this violation increments.</param>
internal sealed record Http2Violation(
    string Description, Http2Error Error = Http2Error.Protocol, Http2Abuse Offence = Http2Abuse.Protocol)
{
    public static readonly Http2Violation InvalidPreface = new("the connection preface is invalid");
    public static readonly Http2Violation MissingSettings = new("the first frame is not SETTINGS");
    public static readonly Http2Violation FrameSize = new("a frame has an invalid length", Http2Error.FrameSize);
    public static readonly Http2Violation WrongStream =
        new("a frame for a stream has stream ID 0, or a frame for the connection has another ID");
    public static readonly Http2Violation IdleStream = new("a frame refers to a stream that was never opened");
    public static readonly Http2Violation EvenStreamId = new("a request has an even stream ID");
    public static readonly Http2Violation DecreasingStreamId = new("a request has a lower stream ID than an earlier one");
    public static readonly Http2Violation ReusedStreamId = new("a request reuses the ID of a closed stream", Http2Error.StreamClosed);
    public static readonly Http2Violation SelfDependency = new("a stream depends on itself");
    public static readonly Http2Violation InvalidPadding = new("padding or priority fields do not fit into their frame");
    public static readonly Http2Violation UnexpectedContinuation = new("CONTINUATION does not follow an unfinished header block");
    public static readonly Http2Violation InterruptedHeaderBlock = new("another frame interrupts a header block");
    public static readonly Http2Violation InvalidHeaderBlock = new("a header block is not valid HPACK", Http2Error.Compression);
    public static readonly Http2Violation PushPromise = new("server push is not enabled");
    public static readonly Http2Violation InvalidSetting = new("SETTINGS_ENABLE_PUSH or SETTINGS_MAX_FRAME_SIZE is out of range");
    public static readonly Http2Violation WindowExceeded =
        new("DATA exceeds the flow-control window of the connection", Http2Error.FlowControl);
    public static readonly Http2Violation WindowOverflow = new("a flow-control window would exceed 2^31-1 bytes", Http2Error.FlowControl);
    public static readonly Http2Violation ZeroWindowUpdate = new("WINDOW_UPDATE has an increment of 0");
    public static readonly Http2Violation HeaderBlockTooLarge =
        new("a header block is larger than 128 kB", Http2Error.EnhanceYourCalm, Http2Abuse.HeaderFlood);
    public static readonly Http2Violation ContinuationFlood =
        new("a header block is split into too many small CONTINUATION frames", Http2Error.EnhanceYourCalm, Http2Abuse.HeaderFlood);
    public static readonly Http2Violation StrayHeaderFlood =
        new("too many header blocks for closed streams", Http2Error.EnhanceYourCalm, Http2Abuse.HeaderFlood);
    public static readonly Http2Violation PingFlood =
        new("too many PING frames without other traffic", Http2Error.EnhanceYourCalm, Http2Abuse.ControlFrames);
    public static readonly Http2Violation SettingsFlood =
        new("too many SETTINGS frames without other traffic", Http2Error.EnhanceYourCalm, Http2Abuse.ControlFrames);
    public static readonly Http2Violation PriorityFlood =
        new("too many PRIORITY_UPDATE frames without other traffic", Http2Error.EnhanceYourCalm, Http2Abuse.ControlFrames);
    public static readonly Http2Violation EmptyFrameFlood =
        new("too many empty DATA frames", Http2Error.EnhanceYourCalm, Http2Abuse.EmptyFrames);
    public static readonly Http2Violation RapidReset =
        new("too many requests were cancelled before their response", Http2Error.EnhanceYourCalm, Http2Abuse.Resets);
    public static readonly Http2Violation StreamErrorFlood =
        new("too many streams were malformed or refused", Http2Error.EnhanceYourCalm, Http2Abuse.Resets);
}
