using HaActors.Actors.Common;
using HaActors.Host.Commands;
using HaActors.Host.Revisions;
using HaActors.Host.SharedFiles;
using HaActors.Net.Files;
using HaActors.Net.Model.Tls;
using HaActors.Net.Native;

namespace HaActors.Host.Rollout;

/// <summary>
/// Lets an operator get or replace the cluster's version of a named file, whatever this machine has. A path may also be a folder, and a
/// certificate includes its key. Errors throw <see cref="RevisionException"/>.
/// </summary>
internal sealed class ClusterCopies(Reloader reloader, RolloutAgent agent, RolloutCoordinator coordinator)
{
    private const string ReplacedSuffix = ".before-fetch";

    /// <summary>Writes the cluster's version to the file's own path on this machine.</summary>
    public async Task<CommandResult> FetchAsync(string path, Action<string> progress)
    {
        var files = Select(ReadHead(await coordinator.GetLatestHistoryAsync()), path);
        var written = files.Where(file => TryWrite(file.Key, file.Value, progress)).Select(file => file.Key).ToList();
        await agent.RecordOriginalsAsync([]);
        return written.Count == 0
            ? new CommandResult(true, $"This node has the cluster's version of {path} already.") { Changed = false }
            : new CommandResult(true, $"Wrote the cluster's version of {NameList.Format(written)}.") { Changed = true };
    }

    /// <summary>Returns the cluster's version of one file.</summary>
    public async Task<byte[]> ReadAsync(string path) => SelectOne(ReadHead(await coordinator.GetLatestHistoryAsync()), path);

    /// <summary>Writes the cluster's version of one file to another path.</summary>
    public async Task<CommandResult> FetchIntoAsync(string path, string target, Action<string> progress)
    {
        var content = await ReadAsync(path);
        return new CommandResult(true, $"Wrote the cluster's version of {path} to {target}.")
        {
            Changed = TryWrite(target, content, progress),
        };
    }

    /// <summary>Replaces the cluster's version with this machine's file. Activates a certificate that is not shared, too.</summary>
    public async Task<CommandResult> ReplaceAsync(string path, RolloutOptions options)
    {
        var consent = new FileConsent(options.AllowsRemoval)
        {
            Accepts = certificate => certificate.KeyFile == path || Deployment.Covers(path, certificate.ChainFile),
        };
        if (!reloader.OwnCertificates.InUse.Any(consent.Accepts))
            return await PublishAsync(ReadPresent, areOriginals: true, options);

        // The operator may be editing the node's file.
        var loaded = reloader.Loaded;
        var source = reloader.Source with { Read = (reader, number) => reader.ReadDocument(loaded.Own!, loaded.Overlay, number) };
        if (!options.IsDryRun)
            return await reloader.ReloadAsync(source, consent);
        var (next, errors) = reloader.Validate(source, consent);
        RevisionException.ThrowIfAny(errors);
        return CommandResult.NoChange with { Differs = ConfigDiff.Between(loaded, next).Any() };

        Dictionary<string, byte[]?> ReadPresent(ConfigBundle head) => Select(head, path).Keys.Where(File.Exists).ToList() is [_, ..] present
            ? present.ToDictionary(file => file, Read)
            : throw new RevisionException($"this node has no {path}; change the cluster's version with haactors edit {path}");
    }

    /// <summary>Replaces the cluster's version with a draft, unless it has changed since the draft began.</summary>
    /// <param name="baseDigest">The digest of the version from which the draft began.</param>
    /// <param name="content">Null to read the draft's file.</param>
    public Task<CommandResult> ReplaceWithDraftAsync(
        string path, string draft, string baseDigest, RolloutOptions options, byte[]? content = null) => PublishAsync(
        head => ConfigBundle.IdOf(SelectOne(head, path)) == baseDigest
            ? new() { [path] = content ?? Read(draft) }
            : throw new RevisionException($"the cluster's {path} was changed while you edited; run haactors edit again"),
        areOriginals: false,
        options);

    private static byte[]? Read(string file) => InputFile.ReadBytes(file, ConfigBundle.MaxFileBytes);

    private static byte[] SelectOne(ConfigBundle head, string path) =>
        head.ListFiles().GetValueOrDefault(path) ?? throw CreateUnknownError(head, path);

    private static RevisionException CreateUnknownError(ConfigBundle head, string path) => new(
        $"{path}: must be a file that the cluster's configuration names: {NameList.Format(head.ListFiles().Keys.DefaultIfEmpty("none"))}");

    /// <summary>Returns false if the file has this content already.</summary>
    private static bool TryWrite(string path, byte[] content, Action<string> progress)
    {
        var folder = Directory.CreateDirectory(Path.GetDirectoryName(path)!).FullName;
        if (!File.Exists(path))
        {
            AtomicFile.WritePrivate(path, content);
            return true;
        }

        var old = Read(path)!;
        if (old.AsSpan().SequenceEqual(content))
            return false;
        using var staged = new StagedFile(path, content);
        // Folders of certificates and wildcard includes skip hidden files.
        var copy = Path.Combine(folder, $".{Path.GetFileName(path)}{ReplacedSuffix}");
        AtomicFile.WritePrivate(copy, old);
        staged.Commit();
        progress($"Kept a copy: {copy}");
        return true;
    }

    private ConfigBundle ReadHead(RevisionHistory history) => agent.Follower.Store.ReadBundle(history.Head.Bundle)
        ?? throw new RevisionException("there is no cluster revision, so each node reads its own files; change the file and reload");

    private Dictionary<string, byte[]> Select(ConfigBundle head, string path)
    {
        var pair = TlsCertificate.ListFileBased(reloader.Current.Services).Select(each => each.Origin).OfType<TlsCertificate>()
            .Where(each => each.ChainFile == path || each.KeyFile == path).SelectMany(each => new[] { each.ChainFile, each.KeyFile });
        HashSet<string> named = [path, .. pair];
        var files = head.ListFiles().Where(file => named.Contains(file.Key) || ConfigBundle.IsInFolder(file.Key, path)).ToDictionary();
        return files.Count > 0 ? files : throw CreateUnknownError(head, path);
    }

    private Task<CommandResult> PublishAsync(
        Func<ConfigBundle, Dictionary<string, byte[]?>> read, bool areOriginals, RolloutOptions options) =>
        coordinator.Files.BetweenPublicationsAsync(async () =>
        {
            var history = await coordinator.GetLatestHistoryAsync();
            var head = ReadHead(history);
            var contents = read(head);
            var names = NameList.Format(contents.Keys);
            var result = await coordinator.ApplyFilesAsync(history, head.WithFiles(contents), names, areOriginals, options);
            return result with { Text = FileCopies.ShowOriginalPaths(result.Text) };
        });
}
