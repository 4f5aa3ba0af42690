namespace HaActors.Proxy.Core;

/// <summary>What a browser does with a response, as far as that affects the order of sending.</summary>
internal enum ResponseUse : byte
{
    Other,
    Image,

    /// <summary>A script or style sheet, which is useless until it is complete.</summary>
    Script,
}

/// <summary>What a multiplexed connection needs to know about a response to order it among the others.</summary>
/// <param name="Length">The bytes of the body; 0 if unknown.</param>
/// <param name="ReadAhead">
/// Called while other responses overtake this one, with the number of bytes to hold so that its server does not notice the delay. It must
/// not send anything. Null without a server.
/// </param>
internal readonly record struct ResponseTraits(ResponseUse Use, long Length, Action<int>? ReadAhead);
