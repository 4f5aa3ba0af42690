using System.Collections.Immutable;
using HaActors.Config.Tls;
using HaActors.Net.Certificates;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;
using HaActors.Net.Status;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Certificates;

/// <summary>
/// Loads the certificate files of frontends and backends again when they change. It polls, because inotify does not follow the symbolic
/// links that certbot and Kubernetes replace. It never reads the configuration file, which an operator may be editing.
/// </summary>
internal sealed partial class CertificateWatcher(LiveCertificates live, NodeProblems problems, TimeProvider time, ILogger logger)
{
    private NodeConfiguration? _settings;
    private List<WatchedCertificate> _watched = [];
    private bool _hasChanges;

    /// <summary>
    /// Reloads the files that have changed. To avoid partly written files, a file is loaded only once it has stayed the same since the
    /// previous call.
    /// </summary>
    public void Poll(NodeConfiguration settings)
    {
        if (!ReferenceEquals(settings, _settings))
        {
            _hasChanges |= _watched.Exists(each => each.Current != each.Configured);
            (_settings, _watched) =
                (settings, [.. TlsCertificate.ListFileBased(settings).DistinctBy(KeyOf).Select(each => new WatchedCertificate(each))]);
            problems.Clear(ProblemKind.CertificateFile, _ => true);
        }

        foreach (var each in _watched)
        {
            var files = each.Configured.Origin ?? each.Configured;
            var chain = VersionOf(files.ChainFile);
            var version = (chain, files.KeyFile == files.ChainFile ? chain : VersionOf(files.KeyFile));
            if (version != each.Version)
            {
                each.Version = version;
                each.LoadAt = DateTime.MinValue;
            }
            else if (each.LoadAt <= time.GetUtcNow().UtcDateTime)
            {
                Load(each);
            }
        }

        if (_hasChanges)
            live.SetRenewedFiles(_watched.ToImmutableDictionary(each => KeyOf(each.Configured), each => each.Current));
        _hasChanges = false;
    }

    private static (string, string) KeyOf(TlsCertificate configured) => (configured.ChainFile, configured.Fingerprint);

    private static FileVersion VersionOf(string path)
    {
        try
        {
            using var file = File.OpenHandle(path, share: FileShare.ReadWrite | FileShare.Delete);
            return new FileVersion(File.GetLastWriteTimeUtc(file), RandomAccess.GetLength(file));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or NotSupportedException)
        {
            return default;
        }
    }

    private void Load(WatchedCertificate watched)
    {
        watched.LoadAt = null;
        if (watched.Configured.Origin is { } origin)
        {
            // A renewal is served here even while it cannot be published. Any other change takes effect only through a revision.
            Replace(watched, CertificateFiles.FindRenewal(origin) ?? watched.Current);
            return;
        }

        var file = watched.Configured.ChainFile;
        // Try the cheap content comparison first. Every file is examined after a start or reload, but few will have changed since the
        // configuration was read.
        if (CertificateFiles.IsCurrent(watched.Current))
        {
            problems.Clear(ProblemKind.CertificateFile, file);
            return;
        }

        if (CertificateFiles.Reload(watched.Configured, out var reason) is not { } loaded)
        {
            Report(file, $"Cannot load the changed certificate {reason}. The previous certificate stays in use.");
            return;
        }

        var now = time.GetUtcNow().UtcDateTime;
        if (CertificateComparison.FindDefect(loaded, watched.Current, now) is { } defect)
        {
            watched.LoadAt = now < loaded.NotBefore ? loaded.NotBefore : watched.Current.NotAfter;
            Report(file, $"The changed certificate {file} {defect}. The previous certificate stays in use until a reload or restart.");
            return;
        }

        problems.Clear(ProblemKind.CertificateFile, file);
        Replace(watched, loaded);
    }

    private void Replace(WatchedCertificate watched, TlsCertificate loaded)
    {
        if (loaded.Fingerprint == watched.Current.Fingerprint)
            return;
        (watched.Current, _hasChanges) = (loaded, true);
        LogLoaded(logger, loaded.ChainFile, loaded.NotAfter);
    }

    private void Report(string file, string text)
    {
        LogFailure(logger, text);
        problems.Raise(ProblemKind.CertificateFile, file, text);
    }

    private readonly record struct FileVersion(DateTime Written, long Length);

    private sealed class WatchedCertificate(TlsCertificate configured)
    {
        public TlsCertificate Configured { get; } = configured;

        public TlsCertificate Current { get; set; } = configured;

        public (FileVersion Chain, FileVersion Key)? Version { get; set; }

        /// <summary>When to load this version of the files, UTC; null if that is done.</summary>
        public DateTime? LoadAt { get; set; }
    }

    [LoggerMessage(LogLevel.Warning, "{Problem}")]
    private static partial void LogFailure(ILogger logger, string problem);

    [LoggerMessage(LogLevel.Information, "Loaded the changed certificate {File}, valid until {Expiry:u}.")]
    private static partial void LogLoaded(ILogger logger, string file, DateTime expiry);
}
