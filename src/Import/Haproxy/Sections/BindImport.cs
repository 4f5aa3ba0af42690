using System.Collections.Immutable;
using System.Net;
using HaActors.Config.Values;
using HaActors.Import.Haproxy.Acls;
using HaActors.Import.Haproxy.Syntax;

namespace HaActors.Import.Haproxy.Sections;

/// <summary>A <c>bind</c> line: its endpoints and connection options.</summary>
/// <param name="Certificates">Empty without TLS.</param>
/// <param name="Alpn">The protocols, separated by commas; null for the default.</param>
internal sealed record BindImport(
    ImmutableArray<string> Endpoints, ImmutableArray<BindCertificate> Certificates, string? Alpn,
    string? MinVersion, TlsOptionImport Options, bool AcceptProxy, bool DeferAccept)
{
    /// <summary>
    /// The access-control line that could not be imported and so causes the frontend to be closed; null if there is none.
    /// </summary>
    public Statement? ClosedBy { get; private init; }

    /// <summary>The server names whose client authentication differs from that of the first certificate.</summary>
    public ImmutableArray<(string Name, ClientAuthImport Auth)> AuthByName { get; private init; } = [];

    /// <summary>The settings that all binds of one HaActors frontend must share.</summary>
    public BindGroupKey Kind => Certificates.IsEmpty
        ? new(false, new(), "", new(), AcceptProxy, $"{DeferAccept} {ClosedBy is null}")
        : new(true, Certificates[0].Auth, string.Join(' ', AuthByName), Options, AcceptProxy,
            $"{DeferAccept} {ClosedBy is null} {Alpn ?? "*"} {MinVersion} {string.Join(' ', Certificates.Select(each => each.File))}");

    /// <summary>Returns null, after adding a warning, if no part of the line can be imported.</summary>
    public static BindImport? Read(
        Statement line, HaproxySection section, HaproxyGlobals global, LocalSockets sockets, ImportWarnings warnings)
    {
        var endpoints = BindAddresses.Read(line.Consume(2), sockets, warnings);
        var bind =
            new BindImport(endpoints, [], null, TlsVersions.ReadMinVersion(line, warnings) ?? global.MinTls, global.BindTls, false, false);
        var auth = new ClientAuthImport();
        var isTls = false;
        for (var i = 2; i < line.Words.Length; i++)
        {
            var (start, value) = (i, line[i + 1]);
            switch (line[i])
            {
                case "ssl":
                    isTls = true;
                    break;
                case "crt" or "default-crt":
                    var path = global.CertificatePath(value, line);
                    if (line[i] == "default-crt" && bind.Certificates is [var main, ..] && !CertificateListImport.AreAlike(main.File, path))
                        warnings.AddChanged(line, $"bind … default-crt {value}", "only the first certificate of the bind is a default.");
                    bind = bind.WithCertificate(path);
                    i++;
                    break;
                case "crt-list":
                    bind =
                        bind with { Certificates = [.. bind.Certificates, .. CertificateListImport.Read(line, value, global, warnings)] };
                    i++;
                    break;
                case "alpn":
                    bind = bind with { Alpn = line[++i] };
                    break;
                case "no-alpn":
                    bind = bind with { Alpn = "" };
                    break;

                // Nothing to import: HaActors detects HTTP/1 and HTTP/2 automatically.
                case "proto" when value is "h1" or "h2":
                    i++;
                    break;
                // TransparentBinds reports the last one, once the VIPs are known.
                case "v4v6" or "v6only" or "transparent":
                    break;
                case "ca-file":
                case "ca-verify-file" when !line.Words.Contains("ca-file"):
                    auth = auth with { CaFile = global.CaPath(value, line) };
                    i++;
                    break;
                case "verify":
                    auth = auth with { Verify = value };
                    i++;
                    break;
                case "crl-file":
                    auth = auth with { CrlFile = global.CaPath(value, line) };
                    i++;
                    break;
                case "ciphers" or "ciphersuites" or "curves" or "ecdhe":
                    bind = bind with { Options = bind.Options.WithOption(line[i++], value, line, warnings) };
                    break;
                case "accept-proxy":
                    bind = bind with { AcceptProxy = true };
                    break;
                case "defer-accept":
                    bind = bind with { DeferAccept = true };
                    break;
                case "interface":
                    warnings.AddBlocker(line, $"bind … {line[i++]}",
                        $"this restriction is not supported, so bind the interface's addresses instead. {ClosedFrontend.Notice}");
                    warnings.SetCause(line, BlockerCause.BoundInterface);
                    bind = bind with { ClosedBy = line };
                    break;
                case "namespace" or "sigalgs" or "client-sigalgs" or "accept-netscaler-cip" or "tcp-md5sig":
                    warnings.AddBlocker(line, $"bind … {line[i++]}", $"this restriction is not supported. {ClosedFrontend.Notice}");
                    bind = bind with { ClosedBy = line };
                    break;
                case var flag when TlsOptionImport.IsFlag(flag):
                    bind = bind with { Options = bind.Options.WithOption(flag, "", line, warnings) };
                    break;

                // Skip the socket's name, which could otherwise be mistaken for an option.
                case "name":
                    i++;
                    continue;
                default:
                    continue;
            }

            line.Consume(start, i - start + 1);
        }

        if (isTls && bind.Certificates.IsEmpty && section.LinesOf("ssl-f-use").ToArray() is [var first, _, ..])
        {
            warnings.AddChanged(first, $"{first}", "clients without a known server name get this first certificate. HAProxy may present "
                + "the last one to them. Put the one that they need first.");
        }

        foreach (var use in section.LinesOf("ssl-f-use").Where(_ => isTls))
        {
            if (use.Consume(1).ConsumeOption("crt") is { } certificate)
            {
                var file = global.CertificatePath(certificate, use);
                bind = bind.WithCertificate(file);
                global.Stores.NoteRenewal(use, file);
            }

            var words = AcmeOptions.RemoveFrom(use.Words);
            if (words is [_, "crt", _, "alpn", _])
                warnings.AddChanged(use.Consume(), "ssl-f-use … alpn", "not imported: all certificates have the protocols of the bind.");
            // Any other option may restrict clients. SectionRuleImport reports it.
            else if (words is not [_, "crt", _])
                bind = bind with { ClosedBy = use };
        }

        if (isTls && bind.Certificates.IsEmpty)
        {
            warnings.AddBlocker(line, "not imported: ssl needs a certificate (crt).");
            return null;
        }

        if (endpoints.IsEmpty)
            return null;
        if (!isTls)
            return bind with { Certificates = [], Alpn = null };
        bind = bind with { Certificates = [.. bind.Certificates.Select(each => each with { Auth = each.Auth.WithBindDefaults(auth) })] };
        if (global.RestrictsTlsBinds
            || bind.Certificates.Any(each => each.IsRestricted || each.Auth is { Verify: not null, CaFile: null }))
        {
            warnings.AddBlocker(line, "bind … ssl", $"a TLS restriction cannot be imported. {ClosedFrontend.Notice}");
            return bind with { ClosedBy = line };
        }

        return CertificateListImport.AuthByName(bind.Certificates, line, warnings) is { } byName
            ? bind with { AuthByName = byName }
            : bind with { ClosedBy = line };
    }

    private BindImport WithCertificate(string path) =>
        this with { Certificates = [.. Certificates, .. CertificateListImport.Expand(path)] };
}

/// <summary>The settings by which the binds of an HAProxy frontend are grouped into HaActors frontends.</summary>
/// <param name="AuthByName">The per-name client authentication as comparable text; empty if there is none.</param>
/// <param name="Rest">The other shared settings as comparable text.</param>
internal sealed record BindGroupKey(
    bool IsTls, ClientAuthImport Auth, string AuthByName, TlsOptionImport Options, bool AcceptProxy, string Rest)
{
    /// <summary>Null if no client certificate is requested.</summary>
    public string? ClientCa => Auth.CaFile;
}

/// <summary>Parses the addresses of a <c>bind</c> line (HAProxy manual, section 4.2, bind; section 5.1, v4v6 and v6only).</summary>
internal static class BindAddresses
{
    // The largest port range that one bind entry accepts.
    private const int MaxPorts = 1000;

    public static ImmutableArray<string> Read(Statement line, LocalSockets sockets, ImportWarnings warnings) =>
        [.. line[1].Split(',', StringSplitOptions.RemoveEmptyEntries).SelectMany(text => Expand(text, line, sockets, warnings)).Distinct()];

    /// <summary>Removes the endpoints that an earlier one repeats or a port range includes.</summary>
    public static ImmutableArray<string> WithoutRepetitions(string[] endpoints)
    {
        var ranges = endpoints.Where(text => text.Contains('-')).Select(text => Endpoints.ParseBinds(text).ToHashSet()).ToArray();
        return [.. endpoints.Distinct().Where(text => !ranges.Any(range => range.IsProperSupersetOf(Endpoints.ParseBinds(text))))];
    }

    private static IEnumerable<string> Expand(string text, Statement line, LocalSockets sockets, ImportWarnings warnings)
    {
        if (LocalSockets.IsSocket(text) || text.StartsWith("fd@", StringComparison.Ordinal))
        {
            if (sockets.GetLoopbackAddress(text) is { } local)
            {
                warnings.AddNeedsAction(line, $"bind {text}", $"replaced by {local}, which every local account can connect to.");
                return [local];
            }

            warnings.AddBlocker(line, $"bind {text}",
                "not imported: frontends listen only on TCP ports. Use 127.0.0.1:PORT for local clients.");
            return [];
        }

        var isV6 = text.StartsWith("ipv6@", StringComparison.Ordinal) || text.StartsWith("tcp6@", StringComparison.Ordinal);
        var plain = text.Split('@') is [("ipv4" or "ipv6" or "tcp" or "tcp4" or "tcp6") and var family, var rest] && family.Length > 0
            ? rest
            : text;
        var colon = plain.LastIndexOf(':');
        var host = colon < 0 ? "" : plain[..colon].Trim('[', ']');
        var ports = colon < 0 ? [] : plain[(colon + 1)..].Split('-');
        var address = IPAddress.TryParse(host, out var parsed)
            ? parsed
            : host is "" or "*" ? isV6 ? IPAddress.IPv6Any : IPAddress.Any : host == "localhost" ? IPAddress.Loopback : null;
        if (address is null && (address = HostNameResolver.TryResolve(host, isV6)) is not null)
            warnings.AddNeedsAction(line, $"bind {text}", $"the name was resolved to {address}. Check this address on every node.");
        var hosts = address is null ? ImmutableArray<string>.Empty
            : address.Equals(IPAddress.Any) ? ["*"]
            : address.Equals(IPAddress.IPv6Any) ? IPv6WildcardHosts(line)
            : [new IPEndPoint(address, 0).ToString()[..^2]];
        if (hosts.IsEmpty
            || ports.Length is 0 or > 2
            || !ushort.TryParse(ports[0], out var first)
            || !ushort.TryParse(ports[^1], out var last)
            || first == 0
            || last < first
            || last - first >= MaxPorts)
        {
            var isQuic = text.Split('@')[0] is "quic4" or "quic6";
            var reason = isQuic
                ? "not imported: HTTP/3 needs its libraries (docs/web/http3.md), and TLS binds with these ports. Remove any alt-svc rule."
                : $"not imported: a bind needs an IP address and at most {MaxPorts} TCP ports.";
            warnings.AddChanged(line, $"bind {text}", reason, blocks: !isQuic);
            return [];
        }

        return hosts.Select(each => first == last ? $"{each}:{first}" : $"{each}:{first}-{last}");
    }

    /// <summary>
    /// Returns the hosts to bind for the IPv6 wildcard address. On Linux, a socket bound to that address also accepts IPv4 unless v6only is
    /// set.
    /// </summary>
    private static ImmutableArray<string> IPv6WildcardHosts(Statement line) => line.Words.Contains("v6only") ? ["[::]"] : ["*", "[::]"];
}
