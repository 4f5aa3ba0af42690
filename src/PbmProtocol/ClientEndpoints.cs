using System.Net;

namespace HaActors.PbmProtocol;

/// <summary>The first message to a handler of commands in the stand-in for Petabridge.Cmd. The package itself sends none.</summary>
public sealed record ClientEndpoints(IPEndPoint Client, IPEndPoint Server);
