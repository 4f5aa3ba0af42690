using System.Collections.Immutable;
using HaActors.Config.Tls;
using HaActors.Net.Certificates;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;
using HaActors.Net.Status;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Certificates;

/// <summary>
/// Loads the files of all certificates and revocation lists when they change. It polls, because inotify does not follow the symbolic
/// links that certbot and Kubernetes replace. It never reads the configuration file, which an operator may be editing.
/// </summary>
internal sealed partial class CertificateWatcher(LiveCertificates live, NodeProblems problems, TimeProvider time, ILogger logger)
{
    private NodeConfiguration? _settings;
    private List<WatchedFiles<TlsCertificate>> _watched = [];
    private List<WatchedFiles<RevocationFile>> _lists = [];
    private HashSet<(string, string)> _proxied = [];
    private bool _hasChanges;

    /// <inheritdoc cref="Config.ConfigOverlay.IsWithheld"/>
    public Func<string, bool>? IsWithheld { get; init; }

    /// <summary>Loads the files that have changed.</summary>
    public void Poll(NodeConfiguration settings)
    {
        if (!ReferenceEquals(settings, _settings))
            Watch(settings);
        var now = time.GetUtcNow().UtcDateTime;
        foreach (var certificate in _watched.Where(each => each.TryBeginLoad(now)))
            Load(certificate, now);
        if (_hasChanges)
            live.SetRenewedFiles(ListCurrent(isProxied: true), ListCurrent(isProxied: false));
        _hasChanges = false;
        foreach (var list in _lists.Where(each => each.TryBeginLoad(now)))
            Load(list, now);
    }

    private static (string, string) KeyOf(TlsCertificate configured) => (configured.ChainFile, configured.Fingerprint);

    private void Watch(NodeConfiguration settings)
    {
        _hasChanges |= _watched.Exists(each => each.Current != each.Configured);
        _settings = settings;
        _proxied = [.. TlsCertificate.ListProxied(settings).Select(KeyOf)];
        var all = TlsCertificate.ListFileBased(settings).Append(settings.PageCertificate).OfType<TlsCertificate>();
        _watched =
        [
            .. from each in all.DistinctBy(KeyOf)
               let files = each.Origin ?? each
               select new WatchedFiles<TlsCertificate>(each, files.ChainFile, files.KeyFile),
        ];
        // A revision's copy never changes. The renewal of its original is published as a new revision.
        var lists = settings.RevocationFiles.Where(each => each.Original is null);
        _lists = [.. lists.Select(each => new WatchedFiles<RevocationFile>(each, each.Path))];
        live.ClearRevocationFiles();
        problems.Clear(ProblemKind.CertificateFile, file => !_watched.Exists(each => IsKept(each.Configured, file)));

        static bool IsKept(TlsCertificate configured, string file) =>
            configured.ChainFile == file && !CertificateFiles.IsCurrent(configured);
    }

    private ImmutableDictionary<(string, string), TlsCertificate> ListCurrent(bool isProxied) => _watched
        .Where(each => _proxied.Contains(KeyOf(each.Configured)) == isProxied)
        .ToImmutableDictionary(each => KeyOf(each.Configured), each => each.Current);

    private void Load(WatchedFiles<RevocationFile> watched, DateTime now)
    {
        var file = watched.Configured.Path;
        if (RevocationFiles.Load(file, out var content, out var reason) is not { } loaded)
        {
            Report(file, $"Cannot load the changed revocation list {file}: {reason}. The previous list stays in use.");
            return;
        }

        problems.Clear(ProblemKind.CertificateFile, file);
        if (loaded.Fingerprint == watched.Current.Fingerprint)
            return;
        if (loaded.FindDefect(watched.Current, now) is { } defect)
        {
            watched.LoadAt = loaded.Lists.Where(list => list.ThisUpdate > now).Max(list => (DateTime?)list.ThisUpdate);
            Report(file, $"The changed revocation list {file} {defect}. The previous list stays in use.");
            return;
        }

        // If the worker rejects the file, the next call tries again.
        watched.LoadAt = now;
        live.SetRevocationFile(watched.Configured, loaded, content);
        watched.LoadAt = null;
        watched.Current = loaded;
        LogLoadedList(logger, file);
    }

    private void Load(WatchedFiles<TlsCertificate> watched, DateTime now)
    {
        if (watched.Configured.Origin is { } origin)
        {
            // A renewal is served here even while it cannot be published. Any other change takes effect only through a revision.
            Replace(watched, CertificateFiles.FindRenewal(origin, IsWithheld) ?? watched.Current);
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

        // The page's file is not a part of the configuration, so no command could overrule a refusal.
        var isOnlyForPage = ReferenceEquals(watched.Configured, _settings!.PageCertificate);
        if (!isOnlyForPage && CertificateComparison.FindRejection(loaded, watched.Current, now, _settings) is { } rejection)
        {
            watched.LoadAt = now < loaded.NotBefore ? loaded.NotBefore : watched.Current.NotAfter;
            Report(file, rejection);
            return;
        }

        problems.Clear(ProblemKind.CertificateFile, file);
        Replace(watched, loaded);
    }

    private void Replace(WatchedFiles<TlsCertificate> watched, TlsCertificate loaded)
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

    [LoggerMessage(LogLevel.Information, "Loaded the changed revocation list {File}.")]
    private static partial void LogLoadedList(ILogger logger, string file);

    [LoggerMessage(LogLevel.Warning, "{Problem}")]
    private static partial void LogFailure(ILogger logger, string problem);

    [LoggerMessage(LogLevel.Information, "Loaded the changed certificate {File}, valid until {Expiry:u}.")]
    private static partial void LogLoaded(ILogger logger, string file, DateTime expiry);
}
