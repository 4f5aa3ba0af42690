using HaActors.Net.Wire;

namespace HaActors.Net.Link;

/// <summary>Handles a received frame. The bytes are valid only during the call.</summary>
public delegate void FrameHandler(ReadOnlySpan<byte> frame);

/// <summary>Sends and captures whole Ethernet frames on one interface.</summary>
public interface ILinkPort : IDisposable
{
    /// <summary>Starts capturing.</summary>
    /// <param name="received">Called on the port's own thread for each frame that passes the filter.</param>
    /// <param name="stopped">Called once if the capture stops unexpectedly, for example when the interface goes down.</param>
    /// <exception cref="LinkException">The interface no longer exists.</exception>
    void Start(FrameHandler received, Action stopped);

    /// <summary>Frames lost because the kernel's capture buffer was full; 0 once the port is closed. Thread-safe; never throws.</summary>
    long Lost { get; }

    /// <summary>Sends one frame. Never throws. One thread at a time.</summary>
    /// <returns>False if the kernel rejected it.</returns>
    bool Send(ReadOnlySpan<byte> frame);

    /// <summary>
    /// Sends one IP packet, including its header, using the kernel's routes and neighbour table. Never blocks or throws. One thread at a
    /// time.
    /// </summary>
    /// <returns>False if the kernel rejected it.</returns>
    bool SendPacket(ReadOnlySpan<byte> packet, WireAddress destination);
}

/// <summary>An interface cannot be used; <see cref="Exception.Message"/> is one sentence for the operator.</summary>
public sealed class LinkException(string message, Exception? inner = null) : Exception(message, inner);
