using System.Collections.Immutable;
using System.Net;

namespace HaActors.Host.Import.Haproxy;

/// <summary>A <c>bind</c> line: where it listens, and what it says of its connections.</summary>
/// <param name="Certificates">Empty: without TLS.</param>
internal sealed record BindImport(
    ImmutableArray<string> Endpoints, ImmutableArray<BindCertificate> Certificates, ImmutableArray<string> Alpn,
    string? MinVersion, TlsOptionImport Options, bool AcceptProxy, bool DeferAccept)
{
    // Options with a value that nothing is missed without.
    private static readonly string[] Valued =
    [
        "name", "maxconn", "backlog", "process", "thread", "mss", "id", "user", "group", "mode", "uid", "gid", "tcp-ut", "nice", "npn",
        "level", "severity-output", "namespace", "shards", "generate-certificates", "ca-sign-file", "ca-sign-pass", "ssl-max-ver", "tls-ticket-keys", "crt-ignore-err",
        "ca-ignore-err", "sigalgs", "client-sigalgs", "cc", "guid-prefix", "idle-ping", "default-crt",
    ];

    /// <summary>The line for which it must not be open to everybody; null: it may be.</summary>
    public Statement? Closed { get; private init; }

    /// <summary>The names whose client authentication is not that of the first certificate.</summary>
    public ImmutableArray<(string Name, ClientAuthImport Auth)> AuthByName { get; private init; } = [];

    /// <summary>What must be the same of all binds of a frontend here.</summary>
    public BindKind Kind => Certificates.IsEmpty
        ? new(false, new(), "", new(), AcceptProxy)
        : new(true, Certificates[0].Auth, string.Join(' ', AuthByName), Options, AcceptProxy);

    /// <summary>Null if nothing of the line can be carried over, which is said then.</summary>
    public static BindImport? Read(Statement line, HaproxyGlobals global, LocalSockets sockets, Remarks remarks)
    {
        var endpoints = BindAddresses.Read(line, sockets, remarks);
        var bind = new BindImport(endpoints, [], [], TlsVersions.Lowest(line, remarks) ?? global.MinTls, global.BindTls, false, false);
        var auth = new ClientAuthImport();
        var isTls = false;
        for (var i = 2; i < line.Words.Length; i++)
        {
            var value = line[i + 1];
            switch (line[i])
            {
                case "ssl":
                    isTls = true;
                    break;
                case "crt":
                    bind = bind with { Certificates = bind.Certificates.Add(new(global.Certificate(value), new(), [])) };
                    i++;
                    break;
                case "crt-list":
                    bind = bind with { Certificates = [.. bind.Certificates, .. CertificateListImport.Read(line, value, global, remarks)] };
                    i++;
                    break;
                case "alpn":
                    if (value.Split(',').All(name => name == "h3"))
                        remarks.Add(line, $"bind … alpn {value}: HTTP/2 and HTTP/1.1 are spoken");
                    bind = bind with { Alpn = [.. value.Split(',').Where(name => name != "h3")] };
                    i++;
                    break;
                case "proto" when value is not ("h1" or "h2"):
                    remarks.Add(line, $"bind … proto {value}: HTTP/2 and HTTP/1.1 are spoken");
                    i++;
                    break;
                case "ca-file" or "ca-verify-file":
                    auth = auth with { CaFile = global.Authority(value) };
                    i++;
                    break;
                case "verify":
                    auth = auth with { Verify = value };
                    i++;
                    break;
                case "crl-file":
                    auth = auth with { CrlFile = global.Authority(value) };
                    i++;
                    break;
                case "ciphers" or "ciphersuites" or "curves" or "ecdhe":
                    bind = bind with { Options = bind.Options.With(line[i++], value, line, remarks) };
                    break;
                case "accept-proxy":
                    bind = bind with { AcceptProxy = true };
                    break;
                case "defer-accept":
                    bind = bind with { DeferAccept = true };
                    break;
                case "interface":
                    remarks.Add(line, $"bind … interface {value}: write bind with an address of {value}; until then the frontend listens on loopback only");
                    bind = bind with { Closed = line };
                    i++;
                    break;
                case "ssl-min-ver" or "proto":
                case var option when Valued.Contains(option):
                    i++;
                    break;
                default:
                    bind = bind with { Options = bind.Options.With(line[i], value, line, remarks) };
                    break;
            }
        }

        if (isTls && bind.Certificates.IsEmpty)
        {
            remarks.Add(line, "bind … ssl: names no certificate (crt), so the line is left out");
            return null;
        }

        if (endpoints.IsEmpty)
            return null;
        if (!isTls)
            return bind with { Certificates = [], Alpn = [] };
        bind = bind with { Certificates = [.. bind.Certificates.Select(each => each with { Auth = each.Auth.Over(auth) })] };
        return CertificateListImport.AuthByName(bind.Certificates, line, remarks) is { } byName
            ? bind with { AuthByName = byName }
            : bind with { Closed = line };
    }
}

/// <summary>What sets the binds of one frontend apart.</summary>
/// <param name="AuthByName">The client authentication of single names, as text that can be compared; empty if there is none.</param>
internal sealed record BindKind(bool IsTls, ClientAuthImport Auth, string AuthByName, TlsOptionImport Options, bool AcceptProxy)
{
    /// <summary>Null: clients are asked for no certificate.</summary>
    public string? ClientCa => Auth.CaFile;
}

/// <summary>The addresses of a <c>bind</c> line (configuration manual, section 4.2, bind; 5.1, v4v6 and v6only).</summary>
internal static class BindAddresses
{
    // A text of bind has no more.
    private const int MostPorts = 1000;

    public static ImmutableArray<string> Read(Statement line, LocalSockets sockets, Remarks remarks) =>
        [.. line[1].Split(',', StringSplitOptions.RemoveEmptyEntries).SelectMany(text => Expand(text, line, sockets, remarks)).Distinct()];

    private static IEnumerable<string> Expand(string text, Statement line, LocalSockets sockets, Remarks remarks)
    {
        if (LocalSockets.IsSocket(text) || text.StartsWith("fd@", StringComparison.Ordinal))
        {
            if (sockets.Address(text) is { } local)
                return [local];
            remarks.Add(line, $"bind {text}: frontends listen on TCP ports; write bind = [\"127.0.0.1:PORT\"] for a client on this machine");
            return [];
        }

        var isV6 = text.StartsWith("ipv6@", StringComparison.Ordinal) || text.StartsWith("tcp6@", StringComparison.Ordinal);
        var plain = text.Split('@') is [("ipv4" or "ipv6" or "tcp" or "tcp4" or "tcp6") and var family, var rest] && family.Length > 0 ? rest : text;
        var colon = plain.LastIndexOf(':');
        var host = colon < 0 ? "" : plain[..colon].Trim('[', ']');
        var ports = colon < 0 ? [] : plain[(colon + 1)..].Split('-');
        var address = IPAddress.TryParse(host, out var parsed) ? parsed : host is "" or "*" ? isV6 ? IPAddress.IPv6Any : IPAddress.Any : host == "localhost" ? IPAddress.Loopback : null;
        var hosts = address is null ? ImmutableArray<string>.Empty
            : address.Equals(IPAddress.Any) ? ["*"]
            : address.Equals(IPAddress.IPv6Any) ? AllOfV6(line)
            : [new IPEndPoint(address, 0).ToString()[..^2]];
        if (hosts.IsEmpty || ports.Length is 0 or > 2 || !ushort.TryParse(ports[0], out var first) || !ushort.TryParse(ports[^1], out var last) || first == 0 || last < first || last - first >= MostPorts)
        {
            remarks.Add(line, $"bind {text}: write bind = [\"ADDRESS:PORT\"], with an address instead of a name, and {MostPorts} ports at most");
            return [];
        }

        return hosts.Select(each => first == last ? $"{each}:{first}" : $"{each}:{first}-{last}");
    }

    /// <summary>On Linux a socket on all addresses of IPv6 takes IPv4 as well, unless it is told not to.</summary>
    private static ImmutableArray<string> AllOfV6(Statement line) => line.Words.Contains("v6only") ? ["[::]"] : ["*", "[::]"];
}
