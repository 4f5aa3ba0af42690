namespace HaActors.Net.Health;

/// <summary>
/// Ends a probe with a failure. Only <see cref="Probe"/> catches it and converts it to a result. An exception is used because any read,
/// however deeply nested, can fail the probe.
/// </summary>
internal sealed class ProbeFailure(ProbeCode code, string detail) : Exception(detail)
{
    public ProbeCode Code => code;

    /// <summary>The server's own code for the error, such as an SQLSTATE; empty if there is none.</summary>
    public string ServerCode { get; init; } = "";

    /// <summary>Set if the error concerns only the check's login.</summary>
    public RefusalKind? Refusal { get; init; }

    /// <summary>The reply violates the protocol.</summary>
    public static ProbeFailure Malformed(string detail) => new(ProbeCode.L7RSP, detail);

    /// <summary>The reply is well-formed but reports an error.</summary>
    public static ProbeFailure Refused(string detail, RefusalKind? refusal = null) => new(ProbeCode.L7STS, detail) { Refusal = refusal };
}
