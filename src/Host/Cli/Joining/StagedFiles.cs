using System.Runtime.InteropServices;
using System.Text;
using HaActors.Config;
using HaActors.Host.Joining;
using HaActors.Host.Revisions;
using HaActors.Host.State;
using HaActors.Net.Native;

namespace HaActors.Host.Cli.Joining;

/// <summary>
/// The files of a join that has not succeeded yet, in private folders beside their final places. A signal or the disposal deletes them, and
/// so does the next join after a crash.
/// </summary>
internal sealed class StagedFiles : IDisposable
{
    private const string FolderName = ".joining";

    private readonly Lock _lock = new();
    private readonly NodeFiles _target;
    private readonly NodeFiles _staged;
    private readonly PosixSignalRegistration[] _signals;
    private bool _isDeleted;

    /// <summary>Fails unless this account can write to the folders.</summary>
    public StagedFiles(NodeFiles target)
    {
        _target = target;
        _staged = new NodeFiles(Path.Combine(target.Folder, FolderName, "node.conf"), Path.Combine(target.StateFolder, FolderName));
        foreach (var folder in Folders)
        {
            Directory.CreateDirectory(folder);
            Directory.Delete(folder, recursive: true);
        }

        PosixSignal[] signals = [PosixSignal.SIGINT, PosixSignal.SIGTERM, PosixSignal.SIGHUP, PosixSignal.SIGQUIT];
        _signals = Array.ConvertAll(signals, signal => PosixSignalRegistration.Create(signal, _ => Delete()));
    }

    /// <summary>Null to leave the files to the calling account.</summary>
    public ServiceAccount? Owner { get; init; }

    private string[] Folders => [_staged.Folder, _staged.StateFolder];

    /// <summary>Writes the files, and reads them exactly as the node will.</summary>
    public ConfigResult Write(JoinOffer offer, string nodeFile, string key, MemberList members, HaConfigReader reader)
    {
        using var scope = _lock.EnterScope();
        ThrowIfInterrupted();
        foreach (var folder in Folders)
            Directory.CreateDirectory(folder, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        AtomicFile.WritePrivate(_staged.Key, Encoding.UTF8.GetBytes(key));
        AtomicFile.WritePrivate(_staged.Config, Encoding.UTF8.GetBytes(nodeFile));
        StoredState.WriteMembers(_staged.StateFolder, members);
        WriteRevision(offer);
        // An unknown account must stop the join before the cluster has confirmed it.
        Owner?.Give(_staged.Key, _staged.Config);
        using var loader = new NodeLoader(ConfigSource.FromFile(_staged.Config), name => RevisionStore.Open(_staged.StateFolder, name))
        {
            MemberFolder = _staged.StateFolder,
        };
        return loader.Load(reader);
    }

    /// <inheritdoc cref="NodeFiles.ReplaceWith"/>
    public List<string> Commit(JoinOffer final, DateTimeOffset now)
    {
        using var scope = _lock.EnterScope();
        ThrowIfInterrupted();
        WriteRevision(final);
        Owner?.Give(_staged.StateFolder);
        return _target.ReplaceWith(_staged, now);
    }

    public void Dispose()
    {
        Delete();
        Array.ForEach(_signals, signal => signal.Dispose());
    }

    private void WriteRevision(JoinOffer offer)
    {
        using var store = RevisionStore.Open(_staged.StateFolder, offer.Cluster);
        if (!store.HasBundle(offer.History.Head.Bundle))
            store.AddBundle(offer.Bundle);
        store.Save(offer.History);
        if (store.WriteError is { } error)
            throw new RevisionException(error);
    }

    private void ThrowIfInterrupted()
    {
        if (_isDeleted)
            throw new RevisionException("the join was interrupted");
    }

    private void Delete()
    {
        using var scope = _lock.EnterScope();
        _isDeleted = true;
        foreach (var folder in Folders.Where(Directory.Exists))
            Directory.Delete(folder, recursive: true);
    }
}
