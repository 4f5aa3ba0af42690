namespace HaActors.Net.Proxy.Matching;

/// <summary>The form of the request's path and host that a rule's template reads.</summary>
internal enum UriForm
{
    /// <summary>As the server receives them. Used for everything that is sent on: headers, paths and redirects.</summary>
    Forwarded,

    /// <summary>Normalized, with the host's port removed. Used for everything that is compared.</summary>
    Normalized,

    /// <summary>Normalized, with the host's port.</summary>
    NormalizedWithPort,
}
