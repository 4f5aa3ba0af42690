namespace HaActors.PbmProtocol.Client;

/// <summary>The node did not reply. The message is for the user.</summary>
public sealed class NodeUnreachableException(string message) : Exception(message);
