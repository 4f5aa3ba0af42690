using System.Collections.Immutable;
using HaActors.Config;
using HaActors.Net.Certificates;
using HaActors.Net.Model.Tls;
using HaActors.Net.Status;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Certificates;

/// <summary>Renews this node's certificates from the internal root. It needs no peer and stores nothing. Not thread-safe.</summary>
internal sealed partial class InternalRenewer(LiveCertificates live, NodeProblems problems, ILogger logger)
{
    private const string ProblemKind = "internal-root";

    private ImmutableDictionary<string, TlsCertificate> _inUse = [];
    private HostSettings? _settings;
    private string? _fingerprint;
    private string? _warning;

    /// <param name="now">UTC.</param>
    public void Poll(HostSettings settings, DateTime now)
    {
        var next = ReferenceEquals(settings, _settings) ? _inUse : Adopt(settings);
        if (settings.InternalRoot is { } root)
        {
            Announce(root);
            var due = next.Where(each => root.NeedsRenewal(each.Value, now)).ToList();
            foreach (var (id, old) in due)
                next = next.SetItem(id, root.Sign(old.Names, now));
            if (due.Count > 0)
                LogRenewed(logger, due.Count);
        }

        if (next != _inUse)
            live.SetInternal(next);
        (_inUse, _settings) = (next, settings);
        Report(settings.InternalRoot?.GetWarning(now));
    }

    // Each reading of the configuration signs new certificates. Those in use stay, so that a reload keeps their TLS contexts.
    private ImmutableDictionary<string, TlsCertificate> Adopt(HostSettings settings)
    {
        Dictionary<string, TlsCertificate> wanted = [];
        foreach (var configured in settings.Services.Frontends.SelectMany(frontend => frontend.Tls?.Certificates ?? []))
        {
            if (configured.InternalId is { } id)
                wanted.TryAdd(id, configured);
        }

        return _inUse.RemoveRange(_inUse.Keys.Except(wanted.Keys)).AddRange(wanted.Where(each => !_inUse.ContainsKey(each.Key)));
    }

    private void Announce(InternalRoot root)
    {
        if (_fingerprint is null)
            LogRoot(logger, root.Fingerprint, root.NotAfter);
        else if (_fingerprint != root.Fingerprint)
            LogReplaced(logger, _fingerprint, root.Fingerprint);
        _fingerprint = root.Fingerprint;
    }

    private void Report(string? warning)
    {
        if (warning == _warning)
            return;
        _warning = warning;
        if (warning is null)
            problems.Clear(ProblemKind, "");
        else
            problems.Raise(ProblemKind, "", warning);
    }

    [LoggerMessage(LogLevel.Information, "Using the internal root {Fingerprint}, valid until {Expiry:u}.")]
    private static partial void LogRoot(ILogger logger, string fingerprint, DateTime expiry);

    [LoggerMessage(LogLevel.Warning, "The internal root {Previous} was replaced by {Fingerprint}. Clients must trust the new root.")]
    private static partial void LogReplaced(ILogger logger, string previous, string fingerprint);

    [LoggerMessage(LogLevel.Information, "Renewed internal certificates: {Count}.")]
    private static partial void LogRenewed(ILogger logger, int count);
}
