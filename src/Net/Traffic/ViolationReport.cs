using System.Net;
using HaActors.Net.Wire.Http2;

namespace HaActors.Net.Traffic;

/// <summary>The HTTP/2 connections of one frontend or backend that were closed for one reason.</summary>
/// <param name="IsServer">
/// True if the peer is a server and <paramref name="Name"/> is its backend; false if the peer is a client of a frontend.
/// </param>
/// <param name="Peer">The peer of the latest connection.</param>
/// <param name="Frame">The last frame that this peer sent; null if there was none.</param>
/// <param name="Count">The number of such connections since startup. During a flood, some connections are not counted.</param>
public sealed record ViolationReport(
    bool IsServer, string Name, string Description, IPEndPoint Peer, Http2Error Error, FrameHeader? Frame, long Count);
