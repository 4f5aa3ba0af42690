using System.Net;

namespace HaActors.Config.Nodes;

/// <summary>The <c>ha.admin.petabridge</c> block: a port for clients of Petabridge.Cmd.</summary>
/// <param name="Level">The level of every client.</param>
public sealed record PetabridgeSettings(IPEndPoint Endpoint, PbmLevel Level);
