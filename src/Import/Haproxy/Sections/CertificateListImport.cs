using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;
using HaActors.Config.Tls;
using HaActors.Import.Haproxy.Acls;
using HaActors.Import.Haproxy.Syntax;
using HaActors.Net.Certificates;

namespace HaActors.Import.Haproxy.Sections;

/// <summary>The options <c>verify</c>, <c>ca-file</c> and <c>crl-file</c>; null where one is not set.</summary>
internal sealed record ClientAuthImport(string? Verify = null, string? CaFile = null, string? CrlFile = null)
{
    /// <summary>
    /// Returns the effective options, using those of the <c>bind</c> line as defaults. All values are null if no certificate is requested.
    /// </summary>
    public ClientAuthImport WithBindDefaults(ClientAuthImport bind) =>
        (Verify ?? bind.Verify) is not (null or "none") and var verify
            ? new(verify, CaFile ?? bind.CaFile, CrlFile ?? bind.CrlFile)
            : new();
}

/// <summary>A <c>crt</c> of a <c>bind</c> line, or a line of its <c>crt-list</c>.</summary>
/// <param name="Filters">The server names to serve; empty to use the names in the certificate.</param>
internal sealed record BindCertificate(string File, ClientAuthImport Auth, ImmutableArray<string> Filters)
{
    /// <summary>True if the entry has a restriction that is not imported.</summary>
    public bool IsRestricted { get; init; }
}

/// <summary>Imports <c>crt-list</c>, whose client authentication per certificate becomes <c>tls.client-auth</c>.</summary>
internal static partial class CertificateListImport
{
    /// <summary>
    /// Expands a certificate path. HAProxy loads almost all files of a folder, but HaActors loads only <c>*.pem</c>, so the other files are
    /// listed individually.
    /// </summary>
    public static IEnumerable<BindCertificate> Expand(string path)
    {
        string[] files = !Directory.Exists(path) ? [] :
        [
            .. Directory.GetFiles(path, "*", new EnumerationOptions())
                .Where(file => Path.GetExtension(file) is not (".key" or ".issuer" or ".ocsp" or ".sctl")).Order(StringComparer.Ordinal),
        ];
        return (files.All(file => Path.GetExtension(file) == ".pem") ? [path] : files).Select(file => new BindCertificate(file, new(), []));
    }

    /// <summary>Each line is <c>FILE [OPTIONS] FILTER…</c>.</summary>
    public static ImmutableArray<BindCertificate> Read(Statement line, string file, HaproxyGlobals global, ImportWarnings warnings)
    {
        var lines = PatternFile.TryReadLines(global.CertificateListPath(file, line));
        if (lines is null)
        {
            warnings.AddBlocker(line, $"bind … crt-list {file}", "not imported: the file cannot be read on this machine.");
            warnings.SetCause(line, BlockerCause.UnreadableFile);
        }

        return
        [
            .. lines?.Select(text => ReadEntry(text, line, global, warnings))
                ?? [new BindCertificate(file, new(), []) { IsRestricted = true }],
        ];
    }

    /// <summary>
    /// Returns the server names whose client authentication differs from that of the first certificate. All other names use the first
    /// certificate's settings. Returns null, after adding a warning, if the names cannot be determined.
    /// </summary>
    public static ImmutableArray<(string Name, ClientAuthImport Auth)>? AuthByName(
        ImmutableArray<BindCertificate> certificates, Statement line, ImportWarnings warnings)
    {
        var fallback = certificates[0].Auth;
        if (certificates.All(certificate => certificate.Auth == fallback))
            return ImmutableArray<(string, ClientAuthImport)>.Empty;
        var entries = new List<(string Name, ClientAuthImport Auth)>();
        foreach (var certificate in certificates)
        {
            var names = certificate.Filters.IsEmpty ? ReadCertificateNames(certificate.File) : certificate.Filters;
            if (certificate.Auth != fallback && (names.IsEmpty || !names.All(ClientAuthReader.IsServerName)))
            {
                warnings.AddBlocker(line, $"bind … {certificate.File}", "its client authentication is not imported, because its names "
                    + $"cannot be read or include a negative filter. List the names in tls.client-auth. {ClosedFrontend.Notice}");
                if (names.IsEmpty)
                    warnings.SetCause(line, BlockerCause.UnreadableFile);
                return null;
            }

            entries.AddRange(names.Where(ClientAuthReader.IsServerName).Select(name => (name.ToLowerInvariant(), certificate.Auth)));
        }

        // A name with the default authentication needs an entry only to take precedence over a wildcard.
        var hasWildcard = entries.Any(entry => entry.Auth != fallback && entry.Name[0] == '*');
        return entries.DistinctBy(entry => entry.Name).Where(entry => hasWildcard || entry.Auth != fallback).ToImmutableArray();
    }

    /// <summary>True if a node treats the second certificate as a counterpart of the first, such as its RSA version.</summary>
    public static bool AreAlike(string first, string second) =>
        ReadCertificateNames(first) is [var name, ..] && ReadCertificateNames(second).Contains(name);

    public static void Write(HoconBlock tls, ClientAuthImport fallback, IEnumerable<(string Name, ClientAuthImport Auth)> byName)
    {
        if (fallback.Verify is not null)
            WriteAuth(tls, fallback, inheritsCrl: false);
        foreach (var (index, group) in byName.GroupBy(entry => entry.Auth, entry => entry.Name).Index())
        {
            var entry = tls.GetOrAddBlock("client-auth").GetOrAddBlock($"crt-list-{index + 1}");
            entry.SetList("names", group);
            WriteAuth(entry, group.Key, inheritsCrl: fallback.CrlFile is not null);
        }
    }

    private static void WriteAuth(HoconBlock block, ClientAuthImport auth, bool inheritsCrl)
    {
        if (auth.CaFile is not null)
            block.SetQuoted("client-ca", auth.CaFile);
        block.Set("client-verify", auth.Verify ?? "none");
        if (auth.CrlFile is not null || (inheritsCrl && auth.Verify is not null))
            block.SetQuoted("client-crl", auth.CrlFile ?? "");
    }

    private static BindCertificate ReadEntry(string text, Statement line, HaproxyGlobals global, ImportWarnings warnings)
    {
        var parts = EntryPattern().Match(text).Groups;
        var (file, written) = (parts["file"].Value, SplitWords(parts["options"].Value));
        var options = AcmeOptions.RemoveFrom(written);
        var auth = new ClientAuthImport();
        var others = new List<string>();
        for (var i = 0; i < options.Length; i++)
        {
            if (options[i] is not ("verify" or "ca-file" or "crl-file") || i + 1 == options.Length)
            {
                others.Add(options[i]);
                continue;
            }

            auth = options[i++] switch
            {
                "verify" => auth with { Verify = options[i] },
                "ca-file" => auth with { CaFile = global.CaPath(options[i], line) },
                _ => auth with { CrlFile = global.CaPath(options[i], line) },
            };
        }

        if (others.Count > 0)
        {
            warnings.AddChanged(line, $"bind … {file} [{string.Join(' ', others)}]",
                "not imported: only client authentication can be configured per SNI name.");
        }

        var (path, filters) = (global.CertificatePath(file, line), SplitWords(parts["filters"].Value));
        if (AcmeOptions.Find(written, "acme") is { } section)
            global.Stores.Renewed.Add(new(line, path, section, AcmeOptions.Find(written, "domains")));
        var hasOtherNames = !filters.IsEmpty && !filters.ToHashSet(StringComparer.OrdinalIgnoreCase).SetEquals(ReadCertificateNames(path));
        if (hasOtherNames && auth.Verify is null)
        {
            warnings.AddChanged(
                line, $"bind … {file}", "its SNI filters are not imported. The certificate serves the names that it contains.");
        }

        return new BindCertificate(path, auth, filters)
        {
            IsRestricted = (hasOtherNames && (line.Words.Contains("strict-sni") || global.BindTls.StrictSni))
                || MayRestrict([.. others]),
        };
    }

    /// <summary>An option that is not imported counts as a restriction, unless it is known to refuse no client.</summary>
    private static bool MayRestrict(ReadOnlySpan<string> options) => options switch
    {
        [] => false,
        ["allow-0rtt" or "no-alpn" or "no-ca-names", .. var rest] => MayRestrict(rest),
        ["alpn" or "npn" or "ocsp-update" or "ktls", _, .. var rest] => MayRestrict(rest),
        ["ssl-min-ver", "SSLv3" or "TLSv1.0" or "TLSv1.1" or "TLSv1.2", .. var rest] => MayRestrict(rest),
        ["ssl-max-ver", "TLSv1.3", .. var rest] => MayRestrict(rest),
        _ => true,
    };

    private static ImmutableArray<string> SplitWords(string text) => [.. text.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries)];

    private static ImmutableArray<string> ReadCertificateNames(string file)
    {
        try
        {
            using var certificate = X509Certificate2.CreateFromPem(ImportFile.Read(file));
            return CertificateFactory.NamesOf(certificate);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException or CryptographicException)
        {
            return [];
        }
    }

    [GeneratedRegex(@"^(?<file>[^\s\[]*)\s*(?:\[(?<options>[^\]]*)\]?)?(?<filters>[^#]*)")]
    private static partial Regex EntryPattern();
}
