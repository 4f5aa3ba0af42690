using System.Collections.Immutable;
using HaActors.Actors.Model;
using HaActors.Actors.Serving;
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
    private const string ProblemKind = ServiceProblems.Acme;

    private readonly Lock _challengeLock = new();
    private List<Challenge> _challenges = [];
    private ImmutableDictionary<string, TlsCertificate> _installed = [];
    private int _endingCount;
    private volatile IReadOnlyList<Challenge> _standing = [];

    /// <summary>Called by one thread at a time.</summary>
    public void Update(ServiceSettings services)
    {
        var wanted = AcmeSettings.ListAll(services).DistinctBy(settings => settings.Id).ToList();
        InstallCertificates();
        _standing = context.Table.Peers.OrderDelay > TimeSpan.Zero
            ? [.. wanted.SelectMany(each => GetStatelessChallenges(each, services))]
            : [];
        InstallChallenges();
        var status = live.Status = wanted.ToImmutableDictionary(settings => settings.Id, GetRenewalStatus);
        context.Problems.Clear(ProblemKind, id => !status.ContainsKey(id));
    }

    /// <summary>Thread-safe.</summary>
    public void InstallChallenges()
    {
        lock (_challengeLock)
        {
            var open = context.Table.Entries.OfType<AcmeRenewal>().OrderByDescending(renewal => renewal.Stamp)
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
    private IEnumerable<Challenge> GetStatelessChallenges(AcmeSettings settings, ServiceSettings services)
    {
        if (!settings.ChallengeTypes(services.Frontends).Contains(AcmeSettings.Http01)
            || context.Table.Find<AcmeAccount>(settings.AccountId) is not { } account)
        {
            return [];
        }

        var thumbprint = new AccountKey(account.Key).Thumbprint;
        return settings.Names.Select(name => new Challenge(AcmeSettings.Http01, name, "", thumbprint));
    }

    private void InstallCertificates()
    {
        var entries = context.Table.Entries.OfType<AcmeCertificate>().ToList();
        var added = entries.Where(entry => entry.Pem != _installed.GetValueOrDefault(entry.Id)?.Pem)
            .ToDictionary(entry => entry.Id, entry => IssuedCertificates.Parse(entry.Pem));
        var ending = entries.Count(entry => LiveCertificates.IsEnding(entry.NotBefore, entry.NotAfter, context.Time.GetUtcNow()));
        if (added.Count == 0 && ending == _endingCount)
            return;
        _endingCount = ending;
        var all = entries.ToImmutableDictionary(entry => entry.Id, entry => added.GetValueOrDefault(entry.Id) ?? _installed[entry.Id]);
        live.SetIssued(all);
        _installed = all;
        foreach (var (_, each) in added.Where(pair => context.Table.Digest.Wanted.Contains(pair.Key)))
            LogInstalled(context.Logger, each.Names[0], each.NotAfter);
    }

    private RenewalStatus GetRenewalStatus(AcmeSettings settings)
    {
        var (id, name) = (settings.Id, settings.Names[0]);
        var (renewal, current) = (context.Table.RenewalOf(id), context.Table.Find<AcmeCertificate>(id));
        var due = RenewalPolicy.GetDueTime(current, renewal, context.Time.GetUtcNow());
        var error = (due <= context.Time.GetUtcNow() ? context.Table.Peers.ReasonNotToOrder(context.Time) : null) ?? renewal.Error;
        var covered = live.ListCoveredNames(settings).ToList();
        if (covered.Count > 0 && covered.Count < settings.Names.Length)
        {
            // Only a warning, because the frontend serves the other names.
            context.Problems.Raise(ProblemKind, id, $"No certificate for {string.Join(", ", settings.Names.Except(covered))}: "
                + $"{error ?? "it is being ordered"}. A valid certificate still serves {string.Join(", ", covered)}.");
        }
        else if (current is null)
        {
            var severity = renewal.Failures > 0 ? ProblemSeverity.Bad : ProblemSeverity.Warning;
            context.Problems.Raise(ProblemKind, id, $"No certificate for {name} yet: {error ?? "it is being ordered"}.", severity);
        }
        else if (error is not null)
        {
            context.Problems.Raise(ProblemKind, id, $"Cannot renew the certificate for {name} (expires {current.NotAfter:u}): {error}.");
        }
        else
        {
            context.Problems.Clear(ProblemKind, id);
        }

        var state = renewal switch
        {
            { IsOrdering: true } => "ordering",
            { Failures: > 0 } => "failing",
            _ => current is null ? "pending" : "valid",
        };
        return new RenewalStatus(state, due == default ? null : due, error ?? "", renewal.Failures);
    }

    [LoggerMessage(LogLevel.Information, "Installed the certificate for {Name}, valid until {Expiry:u}.")]
    private static partial void LogInstalled(ILogger logger, string name, DateTime expiry);
}
