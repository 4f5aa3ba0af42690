namespace HaActors.Config.Credentials;

/// <summary>The remote side of a connection is not a valid peer. The message gives the reason.</summary>
internal sealed class PeerRejectedException(string message) : Exception(message);
