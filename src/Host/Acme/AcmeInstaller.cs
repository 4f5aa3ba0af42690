using System.Collections.Immutable;
using HaActors.Actors.Model;
using HaActors.Net.Certificates;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;
using HaActors.Net.Status;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Acme;

/// <summary>
/// Applies the replicated ACME table (accounts, orders and certificates) on this node: installs certificates and challenge responses in the
/// proxy, and shows the progress of orders in the status.
/// </summary>
internal sealed partial class AcmeInstaller(AcmeContext context, LiveCertificates live)
{
    private const string RetryAdvice = ". After a correction, run haactors certificate retry";

    // A problem's text is limited, and the advice must fit. The table of certificates has the whole error.
    private const int MaxErrorBeforeAdvice = 170;

    // The worker receives all certificates with each change, so a large set is replaced less often.
    private const int CertificatesPerSecondOfDelay = 200;

    private readonly AccountLimits _limits = new(context);
    private readonly Dictionary<string, string> _thumbprints = [];
    private readonly Lock _challengeLock = new();
    private List<Challenge> _challenges = [];
    private Dictionary<string, AcmeCertificate> _installed = [];
    private long _installedAt;
    private int _endingCount;
    private volatile IReadOnlyList<Challenge> _standing = [];

    /// <summary>Finds a certificate that serves a name until its own is issued, such as the one that it had as a listed name.</summary>
    public Func<string, AcmeCertificate?> FindByName { get; init; } = _ => null;

    /// <summary>Called by one thread at a time.</summary>
    /// <param name="listed">The listed names whose orders are due.</param>
    public void Update(NodeConfiguration services, IEnumerable<ConfiguredCertificate>? listed = null)
    {
        var configured = ConfiguredCertificate.ListAll(services);
        var covered = configured.Where(new WantedCertificates(context).UsesWildcard).ToList();
        var isCutOff = context.Table.Peers.OrderDelay > TimeSpan.Zero;
        _standing = isCutOff ? [.. configured.Concat(listed ?? []).SelectMany(GetStatelessChallenges)] : [];
        InstallChallenges();
        if (!TryInstallCertificates(configured, covered))
            return;

        var status = configured.Except(covered).ToDictionary(each => each.Id, GetRenewalStatus);
        live.Status = status.Concat(covered.Select(site => KeyValuePair.Create(site.Id, status[site.Wildcard!.Id]))).ToDictionary();
        context.Problems.Clear(ProblemKind.Acme, id => !status.ContainsKey(id));
    }

    /// <summary>Thread-safe.</summary>
    public void InstallChallenges()
    {
        lock (_challengeLock)
        {
            var open = context.Table.Validating.OrderByDescending(renewal => renewal.Stamp)
                .SelectMany(renewal => context.Table.RenewalOf(renewal.Id).Challenges).Concat(_standing).ToList();
            if (!open.SequenceEqual(_challenges))
                (_challenges, live.Challenges) = (open, open.Count == 0 ? null : new ChallengeResponses(open));
        }
    }

    /// <summary>
    /// Returns the challenges that this node responds to even if it knows of no certificate order. A node that is cut off from the ordering
    /// node may still own the VIP and therefore receive the CA's validation request. An HTTP-01 response needs only the account key, so the
    /// node can respond to any token.
    /// </summary>
    private IEnumerable<Challenge> GetStatelessChallenges(ConfiguredCertificate wanted)
    {
        if (context.Table.Find<AcmeAccount>(wanted.AccountId) is not { } account || !wanted.ChallengeTypes.Contains(AcmeSettings.Http01))
            return [];
        if (!_thumbprints.TryGetValue(account.Key, out var thumbprint))
            _thumbprints[account.Key] = thumbprint = new AccountKey(account.Key).Thumbprint;
        return wanted.Settings.Names.Select(name => new Challenge(AcmeSettings.Http01, name, "", thumbprint));
    }

    /// <summary>Returns false if a change has to wait for a later pass.</summary>
    /// <param name="covered">The sites that use a wildcard.</param>
    private bool TryInstallCertificates(IEnumerable<ConfiguredCertificate> configured, List<ConfiguredCertificate> covered)
    {
        var all = context.Table.Entries.OfType<AcmeCertificate>().ToDictionary(entry => entry.Id);
        var added = all.Values.Where(IsNew).ToList();
        foreach (var site in covered.Where(site => all.ContainsKey(site.Wildcard!.Id)))
            all[site.Id] = all[site.Wildcard!.Id];
        var missing = configured.Where(each => !all.ContainsKey(each.Id)).SelectMany(each => each.Settings.Names).ToList();
        foreach (var earlier in missing.Select(FindByName).OfType<AcmeCertificate>())
            all[earlier.Id] = earlier;
        var now = context.Time.GetUtcNow();
        var ending = all.Values.Count(entry => LiveCertificates.IsEnding(entry.NotBefore, entry.NotAfter, now));
        if (ending == _endingCount && all.Count == _installed.Count && all.All(x => x.Value == _installed.GetValueOrDefault(x.Key)))
            return true;
        if (context.Time.GetElapsedTime(_installedAt) < TimeSpan.FromSeconds(_installed.Count / CertificatesPerSecondOfDelay))
            return false;

        live.SetIssued(all.ToImmutableDictionary(each => each.Key, each => WantedCertificates.Parse(each.Value)));
        _installed = all;
        _installedAt = context.Time.GetTimestamp();
        _endingCount = ending;
        LogAdded([.. added.IntersectBy(context.Table.Wanted, entry => entry.Id).Select(WantedCertificates.Parse)]);
        return true;

        bool IsNew(AcmeCertificate entry) => entry != _installed.GetValueOrDefault(entry.Id);
    }

    private void LogAdded(List<TlsCertificate> added)
    {
        const int maxLines = 20;
        if (added.Count > maxLines)
            LogInstalledMany(context.Logger, added.Count);
        else
            added.ForEach(each => LogInstalled(context.Logger, each.Names[0], each.NotAfter));
    }

    private RenewalStatus GetRenewalStatus(ConfiguredCertificate wanted)
    {
        var renewal = context.Table.RenewalOf(wanted.Id);
        var current = context.Table.Find<AcmeCertificate>(wanted.Id);
        var now = context.Time.GetUtcNow();
        var due = RenewalPolicy.GetDueTime(current, renewal, now);
        var wait = due <= now && !renewal.IsOrdering ? _limits.FindWait(wanted, current, renewal) : null;
        var error = (due <= now ? context.Table.Peers.ReasonNotToOrder(context.Time) : null) ?? DescribeDelay(wait, renewal);
        var advised = error is not null && due > now && RenewalPolicy.CanRetryEarly(renewal, now) ? AddRetryAdvice(error) : error;
        if (current?.NotAfter > now && error is null)
            context.Problems.Clear(ProblemKind.Acme, wanted.Id);
        else
            ReportProblem(wanted, current, advised, isDelayed: renewal.Failures > 0 || wait is not null);

        var state = renewal switch
        {
            { IsOrdering: true } => "ordering",
            { Failures: > 0 } => "failing",
            _ => current is null ? "pending" : "valid",
        };
        var next = wait?.Until ?? due;
        return new RenewalStatus(state, next == default ? null : next, error ?? "", renewal.Failures);
    }

    // The start of an error names the step and its end the cause, so the middle is cut.
    private static string AddRetryAdvice(string error) => error.Length <= MaxErrorBeforeAdvice
        ? error + RetryAdvice
        : $"{error[..(MaxErrorBeforeAdvice / 2)]}...{error[^(MaxErrorBeforeAdvice / 2)..]}{RetryAdvice}";

    // The limit comes first, because the cause of the last failure may have been corrected since.
    public static string? DescribeDelay(OrderWait? wait, AcmeRenewal renewal) =>
        wait is null || renewal.Error is null ? wait?.Reason ?? renewal.Error : $"{wait.Reason}; last attempt: {renewal.Error}";

    private void ReportProblem(ConfiguredCertificate wanted, AcmeCertificate? current, string? error, bool isDelayed)
    {
        var settings = wanted.Settings;
        var id = wanted.Id;
        var name = settings.Names[0];
        var covered = live.ListCoveredNames(settings).ToList();
        if (covered.Count > 0 && covered.Count < settings.Names.Length)
        {
            // Only a warning, because the frontend serves the other names.
            context.Problems.Raise(ProblemKind.Acme, id, $"No certificate for {string.Join(", ", settings.Names.Except(covered))}: "
                + $"{error ?? "it is being ordered"}. A valid certificate still serves {string.Join(", ", covered)}.");
        }
        else if (current is null)
        {
            // The certificate of an earlier configuration may still serve all names.
            var severity = isDelayed && covered.Count == 0 ? ProblemSeverity.Bad : ProblemSeverity.Warning;
            context.Problems.Raise(ProblemKind.Acme, id, $"No certificate for {name} yet: {error ?? "it is being ordered"}.", severity);
        }
        else if (error is not null)
        {
            var text = $"Cannot renew the certificate for {name} (expires {current.NotAfter:u}): {error}.";
            context.Problems.Raise(
                ProblemKind.Acme, id, text, deadline: current.NotAfter > context.Time.GetUtcNow() ? current.NotAfter : null);
        }
        else
        {
            context.Problems.Clear(ProblemKind.Acme, id);
        }
    }

    [LoggerMessage(LogLevel.Information, "Installed {Count} certificates.")]
    private static partial void LogInstalledMany(ILogger logger, int count);

    [LoggerMessage(LogLevel.Information, "Installed the certificate for {Name}, valid until {Expiry:u}.")]
    private static partial void LogInstalled(ILogger logger, string name, DateTime expiry);
}
