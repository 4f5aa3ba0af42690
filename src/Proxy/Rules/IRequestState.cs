using HaActors.Proxy.Log;

namespace HaActors.Proxy.Rules;

/// <summary>The state of a request that rules can read, from its head until the end of its response.</summary>
internal interface IRequestState
{
    ref RequestId Id { get; }

    /// <summary>The name that a basic-auth rule has verified, or null.</summary>
    byte[]? User { get; }

    /// <summary>A random number that is the same for all rules, so that their percent ranges do not overlap.</summary>
    uint Draw { get; }

    /// <summary>Null until a backend has been selected.</summary>
    string? BackendName { get; }

    /// <summary>Null until a server responds.</summary>
    string? ServerName { get; }
}
