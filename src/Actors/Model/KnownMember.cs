namespace HaActors.Actors.Model;

/// <summary>A node of the cluster, running or not. Property names are JSON keys on disk and on the wire.</summary>
/// <param name="Name">Identifies the node. Equal to the endpoint for a seed that was never seen.</param>
/// <param name="Endpoint">"ADDRESS:PORT" of the cluster port at which the node was last seen.</param>
public sealed record KnownMember(string Name, string Endpoint);
