using System.Collections.Immutable;
using HaActors.Import.Haproxy.Syntax;

namespace HaActors.Import.Haproxy.Sections;

/// <summary>Imports <c>crt-store</c> sections, which name certificates and assign key files to them.</summary>
internal sealed class CertificateStores(RelativePaths paths, ImportWarnings warnings)
{
    private readonly Dictionary<string, string> _filesByReference = [];
    private readonly Dictionary<string, (string File, Statement Line)> _keysByCertificate = [];

    /// <summary>The certificates that HAProxy renews, also those of <c>ssl-f-use</c> and <c>crt-list</c>.</summary>
    public List<RenewedCertificate> Renewed { get; } = [];

    public void Read(ImmutableArray<HaproxySection> sections)
    {
        Statement[] global = [.. sections.Where(section => section.Head.Keyword == "global").SelectMany(section => section.Lines)];
        foreach (var store in sections.Where(section => section.Head.Keyword == "crt-store"))
            ReadStore(store, global);
        foreach (var line in sections.SelectMany(section => section.Lines))
        {
            var files = line.Arguments.Where((_, i) => line[i] is "crt" or "default-crt");
            foreach (var name in files.Where(word => word.StartsWith('@') && Find(word) is null))
            {
                warnings.AddBlocker(line, $"crt {name}", "no crt-store defines this certificate. Import all files together.");
                warnings.SetCause(line, BlockerCause.MissingSection);
            }
        }
    }

    /// <summary>Returns the certificate file for <c>@STORE/NAME</c>; null if no store defines it.</summary>
    public string? Find(string reference) => _filesByReference.GetValueOrDefault(reference);

    /// <summary>Consumes the options for ACME of a line that names one certificate.</summary>
    public void NoteRenewal(Statement line, string file)
    {
        if (line.ConsumeOption("acme") is { } section)
            Renewed.Add(new(line, file, section, line.ConsumeOption("domains")));
    }

    /// <summary>Writes <c>key</c> if a node would not find the key file by its name. The setting needs a single certificate.</summary>
    public void WriteKey(HoconBlock tls, params string[] certificates)
    {
        foreach (var certificate in certificates)
        {
            if (!_keysByCertificate.TryGetValue(certificate, out var key) || IsDefaultKeyFile(key.File, certificate))
                continue;
            if (certificates.Length == 1)
            {
                tls.SetQuoted("key", key.File, key.Line);
                continue;
            }

            warnings.AddNeedsAction(key.Line, $"load crt {certificate}",
                $"a frontend with several certificates finds their keys by name. Create {certificate}.key as a link to {key.File}.");
        }
    }

    private static bool IsDefaultKeyFile(string key, string certificate) =>
        key == certificate || key == $"{certificate}.key" || key == Path.ChangeExtension(certificate, "key")
        || key == Path.Combine(Path.GetDirectoryName(certificate) ?? "", "privkey.pem");

    private void ReadStore(HaproxySection store, Statement[] global)
    {
        store.Head.Consume(2);
        var bases = new Dictionary<string, string> { ["crt-base"] = "", ["key-base"] = "" };
        foreach (var line in global.Concat(store.Lines))
        {
            if (bases.ContainsKey(line.Keyword))
                bases[line.Keyword] = line.Consume(2)[1];
            if (line.Keyword != "load" || line.ConsumeOption("crt") is not { } name)
                continue;
            var file = paths.Resolve(Path.Combine(bases["crt-base"], name), line);
            NoteRenewal(line, file);
            _filesByReference[$"@{store.Name}/{line.Consume(1).ConsumeOption("alias") ?? name}"] = file;

            // A certificate in an unnamed store can also be referred to by its file name alone.
            if (store.Name.Length == 0 && !line.Words.Contains("alias"))
                _filesByReference[name] = file;
            if (line.ConsumeOption("key") is { } key)
                _keysByCertificate[file] = (paths.Resolve(Path.Combine(bases["key-base"], key), line), line);
        }
    }
}
