using System.Collections.Immutable;
using HaActors.Config.Syntax;
using HaActors.Config.Values;
using HaActors.Net.Files;
using HaActors.Net.Model.Tls;

namespace HaActors.Config.Tls;

/// <summary>Reads how a frontend authenticates TLS clients: the <c>client-*</c> keys of its <c>tls</c> block.</summary>
internal static class ClientAuthReader
{
    private const string MissingCaRule = "must be set here or in tls, unless client-verify = none";

    // HAProxy's values for `verify` on a bind line.
    private static readonly Dictionary<string, VerifyMode> Modes = new()
    {
        ["required"] = VerifyMode.Required,
        ["optional"] = VerifyMode.Optional,
        ["none"] = VerifyMode.None,
    };

    private enum VerifyMode
    {
        Required,
        Optional,
        None,
    }

    /// <summary>Reads the default client authentication, which applies to host names that no entry of <c>client-auth</c> lists.</summary>
    public static ClientAuthSettings ReadDefault(Section tls)
    {
        var verify = tls.GetChoice("client-verify", Modes);
        var (ca, crl) = Files(tls);
        if (ca is null && crl is not null)
            tls.Reading.Fail(tls.GetScalar("client-crl")!, "needs client-ca: without it clients are not asked for a certificate");
        return CreateSettings(verify, ca, crl);
    }

    /// <summary>
    /// Reads the entries of <c>client-auth</c>. An entry without its own CAs or revocation lists inherits them from the <c>tls</c> block.
    /// </summary>
    public static ImmutableArray<NamedClientAuth> ReadNamed(Section tls)
    {
        var entries = ImmutableArray.CreateBuilder<NamedClientAuth>();
        var seen = new HashSet<string>();
        foreach (var (_, block) in tls.GetEntries(ConfigSchema.ClientAuth))
        {
            var entry = tls.DefaultsFor(block);
            // An entry does not inherit client-verify from the tls block. Its purpose is to protect its host names, so it defaults to
            // "required" even if the tls block has "none" or "optional".
            var verify = entry.FindOwn("client-verify") is null ? VerifyMode.Required : entry.GetChoice("client-verify", Modes);
            var (ca, crl) = Files(entry);
            if (ca is null && verify != VerifyMode.None)
                entry.Reading.Fail($"{entry.Path}.client-ca", null, MissingCaRule, entry.Source);
            entries.Add(new NamedClientAuth(ReadServerNames(entry, seen), CreateSettings(verify, ca, crl)));
            entry.RejectUnknownKeys();
        }

        return entries.ToImmutable();
    }

    /// <summary>Validates a CRL file and records its content as part of the configuration. Returns null if the key is empty.</summary>
    public static string? ReadCrlFile(Section section, string key)
    {
        if (section.GetScalar(key) is not { Text.Length: > 0 } file)
            return null;
        if (section.Reading.ReadFile(file, name => InputFile.ReadBytes(name, InputFile.MaxBytes)) is null)
            return file.Text;
        if (RevocationFiles.Load(file.Text, out _, out var reason) is not { } loaded)
        {
            section.Reading.Fail(file, $"must contain revocation lists in PEM or DER format: {reason}");
            return file.Text;
        }

        section.Reading.RecordFingerprint(file.Path, loaded.Fingerprint, file.Text);
        var original = section.Reading.Copies?[Path.GetFullPath(file.Text)].FirstOrDefault()?.Original;
        section.Reading.RevocationFiles[file.Text] = loaded with { Original = original };
        return file.Text;
    }

    /// <summary>Whether a text is a host name or <c>*.DOMAIN</c>.</summary>
    public static bool IsServerName(string text) => Names.IsHostName(text.StartsWith("*.", StringComparison.Ordinal) ? text[2..] : text);

    private static ClientAuthSettings CreateSettings(VerifyMode verify, string? ca, string? crl) =>
        verify == VerifyMode.None ? new(null, IsRequired: false) : new(ca, verify == VerifyMode.Required, crl);

    private static (string? Ca, string? Crl) Files(Section section)
    {
        var ca = section.GetScalar("client-ca") is { Text.Length: > 0 } file ? file : null;
        if (ca is not null && PemFile.ReadCertificates(section.Reading, ca) is not null)
            section.Reading.RecordFile(ca.Path, ca.Text);
        return (ca?.Text, ReadCrlFile(section, "client-crl"));
    }

    private static ImmutableArray<string> ReadServerNames(Section entry, HashSet<string> seen)
    {
        var names = entry.GetList("names");
        if (entry.Find("names") is ConfigList { Items.IsEmpty: true } empty)
            entry.Reading.Fail(empty, "must list at least one server name");
        foreach (var name in names)
        {
            if (!IsServerName(name.Text))
                entry.Reading.Fail(name, "must be a host name or *.DOMAIN");
            else if (!seen.Add(name.Text.TrimEnd('.').ToLowerInvariant()))
                entry.Reading.Fail(name, "is listed twice in client-auth");
        }

        return [.. names.Select(name => name.Text.ToLowerInvariant())];
    }
}
