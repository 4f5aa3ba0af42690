using System.Collections.Immutable;
using HaActors.Config;
using HaActors.Host.State;
using HaActors.Net.Certificates;
using HaActors.Net.Model.Tls;
using HaActors.Net.Status;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Certificates;

/// <summary>Renews this node's certificates from the internal root. It needs no peer. Not thread-safe.</summary>
/// <param name="lastRoot">The fingerprint of the root that was used last; null without a state folder.</param>
internal sealed partial class InternalRenewer(LiveCertificates live, StateFile<string>? lastRoot, NodeProblems problems, ILogger logger)
{
    private const string ReplacedSubject = "replaced";

    private static readonly TimeSpan ReplacedWarningTime = TimeSpan.FromDays(1);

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
        if (_fingerprint == root.Fingerprint)
            return;
        LogRoot(logger, root.Fingerprint, root.NotAfter);
        var previous = _fingerprint ?? lastRoot?.Load();
        if (previous != root.Fingerprint)
        {
            if (previous is not null)
                ReportReplacement(previous, root);
            _ = lastRoot?.SaveAsync(root.Fingerprint);
        }

        _fingerprint = root.Fingerprint;
    }

    private void ReportReplacement(string previous, InternalRoot root)
    {
        LogReplaced(logger, previous, root.Fingerprint);
        // A reload lists the root among its changes. A start has no such output.
        if (_fingerprint is not null)
        {
            problems.Clear(ProblemKind.InternalRoot, ReplacedSubject);
            return;
        }

        var text = $"The internal root is not the one from before this node's start ({previous}). "
            + "Give the clients the new root, or restore the previous file and reload.";
        problems.Raise(ProblemKind.InternalRoot, ReplacedSubject, text, lifetime: ReplacedWarningTime);
    }

    private void Report(string? warning)
    {
        if (warning == _warning)
            return;
        _warning = warning;
        if (warning is null)
            problems.Clear(ProblemKind.InternalRoot, "");
        else
            problems.Raise(ProblemKind.InternalRoot, "", warning);
    }

    [LoggerMessage(LogLevel.Information, "Using the internal root {Fingerprint}, valid until {Expiry:u}.")]
    private static partial void LogRoot(ILogger logger, string fingerprint, DateTime expiry);

    [LoggerMessage(LogLevel.Warning, "The internal root {Previous} was replaced by {Fingerprint}. Clients must trust the new root.")]
    private static partial void LogReplaced(ILogger logger, string previous, string fingerprint);

    [LoggerMessage(LogLevel.Information, "Renewed internal certificates: {Count}.")]
    private static partial void LogRenewed(ILogger logger, int count);
}
