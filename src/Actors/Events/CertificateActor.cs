using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Certificates;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;
using HaActors.Net.Status;

namespace HaActors.Actors.Events;

/// <summary>
/// Raises a problem for each certificate or revocation list that expires soon or has expired, and logs it once. One per node,
/// created by the guardian. It checks the loaded certificates, so a renewed file does not stop the warning until it is loaded.
/// </summary>
internal sealed class CertificateActor : ReceiveActor, IWithTimers
{
    // Limits the delay until the next expiry check, because the wall clock may be changed at any time.
    private static readonly TimeSpan MaxExpiryCheckDelay = TimeSpan.FromMinutes(1);

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly LiveCertificates _live;
    private readonly Action _onRenewed;

    public CertificateActor(
        NodeConfiguration settings,
        CertificateExpiry? cluster,
        LiveCertificates live,
        NodeProblems problems,
        TimeProvider time)
    {
        var self = Self;
        (_live, _onRenewed) = (live, () => self.Tell(new CheckExpiry()));
        Receive<SettingsChanged>(changed =>
        {
            settings = changed.Next;
            self.Tell(new CheckExpiry());
        });
        Receive<CheckExpiry>(_ => OnCheckExpiry(InUse(), problems, time.GetUtcNow().UtcDateTime));
        Receive<AdminMessages.GetCertificates>(_ => Sender.Tell(BuildTable(InUse(), settings, time.GetUtcNow().UtcDateTime)));

        ImmutableArray<CertificateExpiry> InUse() =>
            [.. CertificateExpiry.ListAll(settings, live.Resolve, live.Resolve).Append(cluster).OfType<CertificateExpiry>()];
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(
        NodeConfiguration settings,
        CertificateExpiry? cluster,
        NodeProblems problems,
        TimeProvider time,
        LiveCertificates? live = null)
    {
        live ??= new LiveCertificates();
        return Akka.Actor.Props.Create(() => new CertificateActor(settings, cluster, live, problems, time));
    }

    protected override void PreStart()
    {
        _live.Changed += _onRenewed;
        Self.Tell(new CheckExpiry());
    }

    protected override void PostStop() => _live.Changed -= _onRenewed;

    private static string SubjectOf(CertificateExpiry certificate) => $"{certificate.Key} {certificate.ChainFile}";

    private static string NamesOf(CertificateExpiry certificate) =>
        certificate.Names.IsEmpty ? certificate.ChainFile.Split('/')[^1] : NameList.Format(certificate.Names, 3);

    private static string Format(DateTime time) => DisplayText.Format(new DateTimeOffset(time, TimeSpan.Zero));

    private AdminMessages.CertificateTable BuildTable(
        ImmutableArray<CertificateExpiry> certificates, NodeConfiguration settings, DateTime now) =>
        new([.. certificates.Select(each => RowOf(each, now))])
        {
            Sites = SiteCertificates.Find(settings, certificates, now)
                .ToImmutableDictionary(each => each.Site, each => RowOf(each.Certificate, now)),
        };

    private AdminMessages.CertificateRow RowOf(CertificateExpiry certificate, DateTime now)
    {
        var status = certificate.Acme is { } acme ? _live.Status.GetValueOrDefault(acme.Id) : null;
        var renewal = certificate.IsInternal ? InternalRoot.GetRenewalTime(certificate.NotBefore) : status?.Next;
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
            Renews = renewal is { } next ? DisplayText.Format(next) : "",
            Warns = isPlaceholder ? "" : Format(certificate.WarnsFrom),
            Names = NamesOf(certificate),
            Failures = status?.Failures,
            Error = status?.Error ?? "",
        };
    }

    private void OnCheckExpiry(ImmutableArray<CertificateExpiry> certificates, NodeProblems problems, DateTime now)
    {
        var due = certificates.Where(certificate => certificate.WarnsFrom <= now).ToLookup(each => each.Time <= now && each.AffectsClients);
        Report(ProblemKind.Certificate, ProblemSeverity.Bad, [.. due[true]], problems, now);
        Report(ProblemKind.CertificateExpiring, ProblemSeverity.Warning, [.. due[false]], problems, now);
        if (certificates.IsEmpty)
            return;

        var delay = certificates.Select(certificate => certificate.Time - now)
            .Where(left => left > TimeSpan.Zero)
            .Append(MaxExpiryCheckDelay)
            .Min();
        Timers.StartSingleTimer(nameof(CheckExpiry), new CheckExpiry(), delay);
    }

    private void Report(
        ProblemKind kind, ProblemSeverity severity, List<CertificateExpiry> certificates, NodeProblems problems, DateTime now)
    {
        var known = problems.Current.Where(problem => problem.Kind == kind).Select(problem => problem.Subject).ToHashSet();
        var subjects = certificates.Select(SubjectOf).ToHashSet();
        problems.Clear(kind, subject => !subjects.Contains(subject));
        foreach (var certificate in certificates)
        {
            var title = certificate.Names.IsEmpty ? certificate.ChainFile : $"for {NamesOf(certificate)}";
            var text = certificate.Describe(title, now);
            DateTimeOffset? deadline = certificate.Time > now ? new DateTimeOffset(certificate.Time, TimeSpan.Zero) : null;
            problems.Raise(kind, SubjectOf(certificate), text, severity, deadline: deadline);
            if (!known.Add(SubjectOf(certificate)))
                continue;

            _log.Warning("{0}: {1}", certificate.Key, certificate.GetWarning(now));
            Context.Parent.Tell(new EventMessages.WarningRaised(certificate.Subject, text));
        }
    }

    private sealed record CheckExpiry : INodeMessage;
}
