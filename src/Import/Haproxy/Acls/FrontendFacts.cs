using System.Collections.Immutable;

namespace HaActors.Import.Haproxy.Acls;

/// <summary>The facts known at import time about the connections of a frontend, or of all frontends that use a backend.</summary>
/// <param name="Name">The frontend's name in the HAProxy file; empty if there are several.</param>
/// <param name="IsTls">Null if only some clients use TLS.</param>
/// <param name="Ports">The listening ports.</param>
/// <param name="Addresses">The listening addresses.</param>
/// <param name="HasCertificate">True if every client has presented a valid certificate.</param>
/// <param name="BackendName">Returns the imported name of a backend, or null if it does not exist.</param>
/// <param name="Userlists">The userlist sections by name.</param>
/// <param name="ClosedBackend">Returns the name of a backend that serves nothing.</param>
/// <param name="StaleSamples">
/// The parts of a request that HAProxy changes with a rule that could not be imported (<see cref="StaleSample"/>).
/// </param>
/// <param name="WriteUserlist">Writes a user list with these <c>NAME:HASH</c> entries and returns the list's name in the output.</param>
internal sealed record FrontendFacts(
    string Name, bool IsHttp, bool? IsTls, ImmutableArray<string> Ports, ImmutableArray<string> Addresses, bool HasCertificate,
    Func<string, string?> BackendName, Func<string> ClosedBackend, IReadOnlyDictionary<string, ImmutableArray<ImportedUser>> Userlists,
    ImportedVariables Variables, RateImport Rates, HashSet<string> StaleSamples, Func<string, IEnumerable<string>, string> WriteUserlist,
    HostNameResolver HostNames, ListImport Lists)
{
    /// <summary>True for the plain binds of a section whose TLS binds become another frontend.</summary>
    public bool HasTlsSibling { get; init; }

    /// <summary>True for a frontend in mode tcp in which HAProxy waits for the client's data before it selects a backend.</summary>
    public bool InspectsContent { get; init; }

    /// <summary>Receives the peers that may send a PROXY header. Null unless the binds have <c>accept-proxy</c>.</summary>
    public List<HoconItem>? ProxySenders { get; init; }

    /// <summary>The ALPN protocols of the binds, in order of preference.</summary>
    public ImmutableArray<string> Protocols { get; init; } = [];

    /// <inheritdoc cref="ImportMachine.HaproxyVersion"/>
    public Version? HaproxyVersion { get; init; }

    public ImmutableArray<CapturedHeader> Captures { get; init; } = [];

    /// <summary>Returns the variable that holds the captured header that a fetch reads; null for other fetches.</summary>
    public string? CaptureVariableOf(SampleCall fetch) => Captures.FirstOrDefault(capture => capture.Fetch == $"{fetch}")?.Variable;

    /// <summary>Returns <c>str(TEXT)</c> for a sample that is a known text; otherwise null.</summary>
    public SampleCall? ToFixedText(SampleCall fetch, string backend) =>
        fetch.Name is "str" or "env" or "fe_name" or "be_name" or "dst_port" && GetConstant(fetch, backend) is { } text
            ? new SampleCall("str", [text])
            : null;

    /// <summary>
    /// Returns the value of a sample that is the same for all connections, or null if it is not known. Booleans are 1 and 0.
    /// </summary>
    /// <param name="backend">The backend that owns the rules; empty for a frontend.</param>
    public string? GetConstant(SampleCall fetch, string backend) => fetch.Name switch
    {
        "always_true" or "wait_end" => "1",
        "req.proto_http" when IsHttp => "1",
        "always_false" => "0",
        "ssl_fc" when IsTls is { } isTls => isTls ? "1" : "0",
        "ssl_c_used" or "ssl_fc_has_crt" or "ssl_fc_has_sni" when IsTls == false => "0",
        "ssl_c_used" or "ssl_fc_has_crt" when HasCertificate => "1",
        "ssl_c_verify" when HasCertificate => "0",
        "dst_port" when Ports is [var port] && !port.Contains('-') => port,
        "dst" when Addresses is [not ("*" or "::") and var address] => address,
        "fe_name" when Name.Length > 0 => Name,
        "be_name" when backend.Length > 0 => backend,
        "str" or "int" or "ipv4" or "ipv6" => fetch[0],
        "bool" => fetch[0] is "1" or "true" or "yes" or "on" ? "1" : "0",
        "env" => Environment.GetEnvironmentVariable(fetch[0]),
        _ => null,
    };
}
