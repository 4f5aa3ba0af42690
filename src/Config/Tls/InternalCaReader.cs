using System.Net;
using HaActors.Config.Credentials;
using HaActors.Config.Syntax;
using HaActors.Config.Values;
using HaActors.Net.Certificates;
using HaActors.Net.Files;
using HaActors.Net.Model.Tls;

namespace HaActors.Config.Tls;

/// <summary>
/// Reads <c>ha.internal-ca</c>, and signs the first certificates for <c>tls.internal-names</c>, so that a frontend never runs without them.
/// The root of a revision stays in use until that key changes: no file on any node replaces what the clients trust.
/// </summary>
/// <param name="kept">The root of the revision, or null.</param>
internal sealed class InternalCaReader(ConfigReadContext reading, string setting, RootCopy? kept)
{
    public const string Key = "ha.internal-ca", Keyword = "internal";

    /// <summary>The path of the root's fingerprint among the written values, by which reloads and peers notice another root.</summary>
    public const string RootPath = $"{Key}[root]";

    private const string DefaultFileName = "internal-ca.key";
    private const int MaxFileBytes = 64 * 1024;

    private bool _isLoaded;

    /// <summary>Null if the configuration needs none, or after an error.</summary>
    public InternalRoot? Root { get; private set; }

    /// <summary>The root for the next revision. It outlives the last site that uses it.</summary>
    public RootCopy? Copy { get; private set; } = kept;

    /// <summary>Set if this node's file differs from the root of the revision.</summary>
    public string? UnusedFileWarning { get; private set; }

    public string FileName => setting.Length > 0 ? setting : Path.Combine(reading.Folder, DefaultFileName);

    /// <summary>The content of the root of the revision if that takes the place of the file, otherwise null.</summary>
    public string? KeptText { get; } = kept?.Setting == setting ? kept.Text : null;

    public static InternalCaReader Read(Section ha, RootCopy? kept)
    {
        var value = ha.GetScalar("internal-ca");
        var reader = new InternalCaReader(ha.Reading, value?.Text ?? "", kept);
        if (value is { Text.Length: > 0 })
            reader.Load(value);
        return reader;
    }

    /// <summary>True for <c>internal</c>, unless that is the relative name of certificate files.</summary>
    public static bool IsKeyword(ConfigScalar value) =>
        value.Text == Keyword && !CertificateFiles.Expand(new ConfigReadContext(), value).Any(file => File.Exists(file.Text));

    public static string ReadText(string file) => InputFile.ReadText(file, MaxFileBytes);

    /// <summary>Returns a frontend's other certificates together with those for the given names.</summary>
    public List<TlsCertificate> AddTo(IEnumerable<TlsCertificate> others, IReadOnlyList<ConfigScalar> values)
    {
        if (values.Count > 0 && !_isLoaded)
            Load(values[0]);
        var names = values.Select(ReadName).OfType<string>().Distinct().ToLookup(name => IPAddress.TryParse(name, out _));
        if (Root is not { } root)
            return [.. others];

        List<TlsCertificate> all = [.. others, .. names[false].Select(name => root.Sign([name], DateTime.UtcNow))];
        // A client that connects to an address sends no server name, and therefore gets the first certificate.
        if (names[true].Any())
            all.Insert(0, root.Sign([.. names[true]], DateTime.UtcNow));
        return all;
    }

    private string? ReadName(ConfigScalar value)
    {
        var name = value.Text.ToLowerInvariant();
        if (!AcmeReader.IsDnsName(name) && !Endpoints.TryParseIPv4(name, out _))
            reading.Fail(value, "must be a DNS name of letters, digits and hyphens, \"*.DOMAIN\" or an IPv4 address, to get a certificate");
        else if (name.Split('.') is ["*", var domain])
            reading.Fail(value, $"clients reject a wildcard directly below a top-level domain; use a name such as \"*.apps.{domain}\"");
        else if (Root?.Constraints is { } constraints && !constraints.Permits(name))
            reading.Fail(value, $"is not permitted by the internal root, which is limited to {constraints}");
        else
            return name;
        return null;
    }

    /// <param name="user">The value that needs the root.</param>
    private void Load(ConfigScalar user)
    {
        _isLoaded = true;
        var file = new ConfigScalar(Key, user.Source, FileName);
        if (KeptText is null && !reading.IsOffline && !Path.Exists(FileName))
        {
            reading.Fail(user, $"needs the internal root, and there is no {FileName}. If clients trust a root already, copy its file from "
                + $"another node or a backup. Otherwise run: haactors certificate create-root {FileName}");
            return;
        }

        // An offline check lacks the key, and still has to see a frontend with TLS.
        if (KeptText is null && reading.TrySkip(FileName))
        {
            Root = InternalRoot.Parse(InternalRoot.Generate(DateTime.UtcNow));
            return;
        }

        if ((KeptText ?? FileEncodings.ReadText(reading, file, MaxFileBytes)) is not { } text)
            return;
        Root = InternalRoot.Parse(text);
        if (Root is null)
        {
            reading.Fail(file, "must be a file from haactors certificate create-root, with its private key; restore it from a backup");
            return;
        }

        Copy = new RootCopy(setting, text);
        reading.RecordValue(new WrittenValue(RootPath, Root.Fingerprint, FileName));
        if (Root.GetWarning(DateTime.UtcNow) is { } warning)
            reading.Warnings.Add(warning);
        if (KeptText is not null && new ConfigReadContext().ReadFile(file, ReadText) is { } own
            && InternalRoot.Parse(own)?.Fingerprint != Root.Fingerprint)
        {
            UnusedFileWarning = $"{FileName} is not used, because the cluster has another internal root. "
                + $"Remove the file; or, to replace the cluster's root, rename it and set {Key} to the new name";
            reading.Warnings.Add(UnusedFileWarning);
        }
    }
}
