using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Serving;
using HaActors.Net.Certificates;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;
using HaActors.Net.Status;

namespace HaActors.Actors.Events;

/// <summary>
/// Warns about this node's certificates that expire soon or have expired: at startup, after each reload, and then daily. One per node,
/// created by the guardian. It checks the loaded certificates, so a renewed file does not stop the warning until it is loaded.
/// </summary>
internal sealed class CertificateActor : ReceiveActor, IWithTimers
{
    private const string ProblemKind = ServiceProblems.Certificate;

    // Limits the delay until the next expiry check, because the wall clock may be changed at any time.
    private static readonly TimeSpan MaxExpiryCheckDelay = TimeSpan.FromMinutes(1);

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly TimeSpan _interval;
    private readonly LiveCertificates _live;
    private readonly Action _onRenewed;

    public CertificateActor(
        ServiceSettings settings,
        CertificateExpiry? cluster,
        LiveCertificates live,
        NodeProblems problems,
        TimeProvider time,
        TimeSpan interval)
    {
        var self = Self;
        (_interval, _live, _onRenewed) = (interval, live, () => self.Tell(new CheckExpiry()));
        Receive<WarnOfExpiry>(_ =>
        {
            foreach (var certificate in InUse())
            {
                if (certificate.GetWarning(time.GetUtcNow().UtcDateTime) is not { } warning)
                    continue;

                _log.Warning("{0}: {1}", certificate.Key, warning);
                Context.Parent.Tell(new EventMessages.WarningRaised(certificate.Subject, warning));
            }
        });
        Receive<CheckExpiry>(_ => OnCheckExpiry(InUse(), problems, time.GetUtcNow().UtcDateTime));
        Receive<AdminMessages.GetCertificates>(_ => Sender.Tell(BuildTable(InUse(), settings, time.GetUtcNow().UtcDateTime)));

        ImmutableArray<CertificateExpiry> InUse() =>
            [.. CertificateExpiry.ListAll(settings, live.Resolve).Append(cluster).OfType<CertificateExpiry>()];
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(
        ServiceSettings settings,
        CertificateExpiry? cluster,
        NodeProblems problems,
        TimeProvider time,
        NodeTimings timings,
        LiveCertificates? live = null)
    {
        live ??= new LiveCertificates();
        return Akka.Actor.Props.Create(() => new CertificateActor(settings, cluster, live, problems, time, timings.CertificateInterval));
    }

    protected override void PreStart()
    {
        Timers.StartPeriodicTimer(nameof(WarnOfExpiry), WarnOfExpiry.Instance, TimeSpan.Zero, _interval);
        _live.Changed += _onRenewed;
        Self.Tell(new CheckExpiry());
    }

    protected override void PostStop() => _live.Changed -= _onRenewed;

    private static string SubjectOf(CertificateExpiry certificate) => $"{certificate.Key} {certificate.ChainFile}";

    private static string Format(DateTime time) => DisplayText.Format(new DateTimeOffset(time, TimeSpan.Zero));

    private AdminMessages.CertificateTable BuildTable(
        ImmutableArray<CertificateExpiry> certificates, ServiceSettings settings, DateTime now) =>
        new([.. certificates.Select(each => RowOf(each, now))])
        {
            Sites = SiteCertificates.Find(settings, certificates)
                .ToImmutableDictionary(each => each.Site, each => RowOf(each.Certificate, now)),
        };

    private AdminMessages.CertificateRow RowOf(CertificateExpiry certificate, DateTime now)
    {
        var status = certificate.Acme is { } acme ? _live.Status.GetValueOrDefault(acme.Id) : null;
        var isPlaceholder = certificate.Time == DateTime.MaxValue;
        return new(certificate.Subject, certificate.Key, certificate.ChainFile, isPlaceholder ? "" : Format(certificate.Time))
        {
            State = status switch
            {
                _ when certificate.Time <= now => "expired",
                not null => status.State,
                _ when isPlaceholder => "pending",
                _ => now < certificate.WarnsFrom ? "valid" : "expiring",
            },
            Renews = status?.Next is { } next ? DisplayText.Format(next) : "",
            Warns = isPlaceholder ? "" : Format(certificate.WarnsFrom),
            Failures = status?.Failures,
            Error = status?.Error ?? "",
        };
    }

    private void OnCheckExpiry(ImmutableArray<CertificateExpiry> certificates, NodeProblems problems, DateTime now)
    {
        var expired = certificates.Where(certificate => certificate.Time <= now).ToList();
        problems.Clear(ProblemKind, subject => !expired.Exists(certificate => SubjectOf(certificate) == subject));
        foreach (var certificate in expired)
        {
            var text = $"the certificate {certificate.ChainFile} expired at "
                + $"{DisplayText.Format(new DateTimeOffset(certificate.Time, TimeSpan.Zero))}; {certificate.Renewal}";
            problems.Raise(ProblemKind, SubjectOf(certificate), text, ProblemSeverity.Bad);
        }

        if (certificates.IsEmpty)
            return;

        var delay = certificates.Select(certificate => certificate.Time - now)
            .Where(left => left > TimeSpan.Zero)
            .Append(MaxExpiryCheckDelay)
            .Min();
        Timers.StartSingleTimer(nameof(CheckExpiry), new CheckExpiry(), delay);
    }

    private sealed record CheckExpiry : INodeMessage;

    private sealed class WarnOfExpiry : INodeMessage
    {
        public static readonly WarnOfExpiry Instance = new();
    }
}
