using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using HaActors.Config;
using HaActors.Config.Syntax;
using HaActors.Config.Tls;
using HaActors.Host.Revisions;
using HaActors.Net.Certificates;
using HaActors.Net.Files;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;
using HaActors.Net.Native;

namespace HaActors.Host.SharedFiles;

/// <summary>
/// Copies of the certificates and long lists that a node has read from their own paths and runs with. A start uses a copy where a reload
/// would refuse the file, as after a failed download. The copies are plain files in the state folder; one that cannot be written or read
/// counts as absent. Thread-safe.
/// </summary>
/// <param name="stateFolder">Null if the node has none.</param>
internal sealed class AcceptedFiles(string? stateFolder)
{
    /// <summary>The number is the version of the format.</summary>
    public const string FolderName = "accepted-1";

    private const string KeyLine = "# Key\n";

    private readonly Lock _lock = new();

    // The fingerprint of each written copy, by original path.
    private Dictionary<string, string> _written = [];

    private string Folder => Path.GetFullPath($"{stateFolder}/{FolderName}");

    /// <summary>Returns null if a start may use all files that it has read.</summary>
    public EarlierFiles? FindEarlier(ConfigResult read)
    {
        if (stateFolder is null || read.Settings is null || !Directory.Exists(Folder))
            return null;

        var certificates = TlsCertificate.ListFileBased(read.Settings.Services).Where(each => each.Origin is null)
            .DistinctBy(each => each.ChainFile).Select(each => FindEarlier(each, read.Settings.Services))
            .OfType<TlsCertificate>().ToDictionary(each => each.ChainFile);
        var empty = read.EntryCounts.Where(file => file.Value == 0 && File.Exists(CopyOf(file.Key))).Select(file => file.Key).ToList();
        var kinds = empty.Count > 0 ? FileKinds.Of(read) : [];
        var emptied = empty.FindAll(file => IsKept(kinds.GetValueOrDefault(file)));
        var lists = emptied.ConvertAll(file => new CopiedFile(file, CopyOf(file)));
        var uses = read.Files.Where(use => emptied.Contains(use.File)).ToLookup(use => use.Key, use => use.File);
        return certificates.Count + lists.Count > 0 ? new(certificates, lists, root => (ConfigObject)Relocate(root, uses)) : null;
    }

    /// <summary>Makes the copies equal what the node runs with. Waits for the disk.</summary>
    /// <param name="read">Returns the running configuration, and its certificates that are not from a revision.</param>
    public void Save(Func<(ConfigResult Running, IEnumerable<TlsCertificate> Certificates)> read)
    {
        if (stateFolder is null)
            return;
        lock (_lock)
        {
            var (running, certificates) = read();
            var written = running.EarlierLists.ToDictionary(list => list.Original, _ => "");
            foreach (var certificate in certificates.Where(each => each.Pem is not null))
                Write(certificate.ChainFile, certificate.Fingerprint, () => Encode(certificate.Pem!));

            // The source of a file's fingerprint is its path.
            var lists = running.Written.Where(value => running.EntryCounts.GetValueOrDefault(value.Source) >= EmptiedFiles.MinEntries);
            foreach (var list in lists.DistinctBy(list => list.Source).Where(list => running.OriginalOf(list.Source) == list.Source))
                Write(list.Source, list.Value, () => new OriginalFile(list.Source, OriginalState.InSync, list.Value, "").Read());

            _written = written;
            Try(Prune);

            void Write(string path, string fingerprint, Func<byte[]> readContent)
            {
                if (_written.GetValueOrDefault(path) == fingerprint || Try(() => WriteCopy(CopyOf(path), readContent())))
                    written[path] = fingerprint;
            }
        }
    }

    // StoredMailMap keeps the map of mail users.
    private static bool IsKept(FileKind kind) => kind != FileKind.UserMap && EmptiedFiles.IsGuarded(kind, EmptiedFiles.MinEntries);

    private static byte[] Encode(PemPair pem) => Encoding.UTF8.GetBytes(pem.Chain + KeyLine + pem.Key);

    private static bool Try(Action access)
    {
        try
        {
            access();
            return true;
        }
        catch (Exception e) when (RevisionException.IsExpected(e) || e is CryptographicException)
        {
            return false;
        }
    }

    private TlsCertificate? FindEarlier(TlsCertificate found, NodeConfiguration settings)
    {
        TlsCertificate? earlier = null;
        Try(() =>
        {
            var text = File.Exists(CopyOf(found.ChainFile)) ? InputFile.ReadText(CopyOf(found.ChainFile), InputFile.MaxBytes) : "";
            if (text.Split(KeyLine) is [var chain, var key] && new PemPair(chain, key) is var pem && pem != found.Pem)
                earlier = CertificateFactory.Parse(pem, found.ChainFile, found.KeyFile);
        });
        return earlier is null || CertificateComparison.FindRejection(found, earlier, DateTime.UtcNow, settings) is null ? null : earlier;
    }

    /// <param name="uses">The names of the files to replace, by the path of the value.</param>
    private ConfigValue Relocate(ConfigValue value, ILookup<string, string> uses) => value switch
    {
        ConfigObject block =>
            block with { Fields = [.. block.Fields.Select(each => KeyValuePair.Create(each.Key, Relocate(each.Value, uses)))] },
        ConfigList list => list with { Items = [.. list.Items.Select(item => Relocate(item, uses))] },
        ConfigScalar scalar when uses.Contains(scalar.Path) => scalar with
        {
            Text = Regex.Replace(scalar.Text, ConfigBundle.BuildFileNamePattern(uses[scalar.Path]), name => CopyOf(name.Value)),
        },
        _ => value,
    };

    /// <summary>The path has the form that <see cref="FileCopies.ShowOriginalPaths"/> recognizes.</summary>
    private string CopyOf(string file) => SubfolderOf(file) + Path.GetFullPath(file);

    private string SubfolderOf(string file) => Path.Combine(Folder, ConfigBundle.IdOf(Encoding.UTF8.GetBytes(Path.GetFullPath(file))));

    private void WriteCopy(string copy, byte[] content)
    {
        if (File.Exists(copy) && File.ReadAllBytes(copy).AsSpan().SequenceEqual(content))
            return;
        Directory.CreateDirectory(Folder, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
        AtomicFile.WritePrivate(copy, content);
    }

    // An outdated copy could bring a revoked entry back.
    private void Prune()
    {
        foreach (var unused in (Directory.Exists(Folder) ? Directory.GetDirectories(Folder) : []).Except(_written.Keys.Select(SubfolderOf)))
            Directory.Delete(unused, recursive: true);
    }
}
