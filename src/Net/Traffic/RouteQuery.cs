using System.Net;

namespace HaActors.Net.Traffic;

/// <summary>A request whose route is to be determined without sending it.</summary>
/// <param name="Head">An HTTP/1.1 request head, including the empty line.</param>
/// <param name="ServerName">The name in the TLS handshake; empty without TLS.</param>
public sealed record RouteQuery(string Frontend, IPAddress Client, IPEndPoint Destination, string ServerName, string Head);

/// <summary>One step of a request's route.</summary>
/// <param name="Step">frontend, limit, rule, backend, cache or result.</param>
public sealed record RouteStep(string Step, string Text);
