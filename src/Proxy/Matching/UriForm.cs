namespace HaActors.Proxy.Matching;

/// <summary>The form of the request's path and host that a rule's template reads.</summary>
internal enum UriForm
{
    /// <summary>The path and host as the server receives them. Used for all output that is sent: headers, paths and redirects.</summary>
    Forwarded,

    /// <summary>Normalized, with the host's port removed. Used wherever a rule compares the path or host with a value.</summary>
    Normalized,

    /// <summary>Normalized, with the host's port.</summary>
    NormalizedWithPort,
}
