namespace HaActors.Pbm;

/// <summary>The node did not reply. The message is for the user.</summary>
internal sealed class NodeUnreachableException(string message) : Exception(message);
