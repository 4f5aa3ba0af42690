namespace HaActors.Host.Lifecycle;

/// <summary>The node cannot start. The message is for the operator.</summary>
internal sealed class StartFailedException(string message) : Exception(message);
