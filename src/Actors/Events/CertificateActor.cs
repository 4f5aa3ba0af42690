using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using HaActors.Actors.Messages;
using HaActors.Net.Model;
using HaActors.Net.Status;

namespace HaActors.Actors.Events;

/// <summary>
/// Warns of certificates of this node that end soon or have ended: at the start, after each reload, and then once a day. One per node, created by
/// the guardian. What counts is the certificate in force: a renewed file that nobody has read yet does not silence it.
/// </summary>
public sealed class CertificateActor : ReceiveActor, IWithTimers
{
    private const string ProblemKind = "certificate";

    // The wall clock may be set at any time.
    private static readonly TimeSpan MaxExpiryCheckDelay = TimeSpan.FromMinutes(1);

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly TimeSpan _interval;

    public CertificateActor(ImmutableArray<CertificateEnd> certificates, NodeProblems problems, TimeProvider time, TimeSpan interval)
    {
        _interval = interval;
        Receive<Look>(_ =>
        {
            foreach (var certificate in certificates)
            {
                if (certificate.Warning(time.GetUtcNow().UtcDateTime) is not { } warning)
                    continue;

                _log.Warning("{0}: {1}", certificate.Key, warning);
                Context.Parent.Tell(new EventMessages.Warned(certificate.Subject, warning));
            }
        });
        Receive<CheckExpiry>(_ => OnCheckExpiry(certificates, problems, time.GetUtcNow().UtcDateTime));
        Receive<AdminMessages.GetCertificates>(_ => Sender.Tell(new AdminMessages.CertificateTable(
            [.. certificates.Select(each => new AdminMessages.CertificateRow(each.Subject, each.Key, each.ChainFile, Words.Of(new DateTimeOffset(each.Time, TimeSpan.Zero))))])));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(ServiceSettings settings, CertificateEnd? clusterCertificate, NodeProblems problems, TimeProvider time, NodeTimings timings)
    {
        var certificates = CertificateEnd.Of(settings).Append<CertificateEnd?>(clusterCertificate).OfType<CertificateEnd>().ToImmutableArray();
        return Akka.Actor.Props.Create(() => new CertificateActor(certificates, problems, time, timings.CertificateInterval));
    }

    protected override void PreStart()
    {
        Timers.StartPeriodicTimer(nameof(Look), Look.Instance, TimeSpan.Zero, _interval);
        Self.Tell(new CheckExpiry());
    }

    private void OnCheckExpiry(ImmutableArray<CertificateEnd> certificates, NodeProblems problems, DateTime now)
    {
        var expired = certificates.Where(certificate => certificate.Time <= now).ToList();
        problems.Clear(ProblemKind, file => !expired.Exists(certificate => certificate.ChainFile == file));
        foreach (var certificate in expired)
        {
            var text = $"the certificate {certificate.ChainFile} expired at {Words.Of(new DateTimeOffset(certificate.Time, TimeSpan.Zero))}; {certificate.Renewal}";
            problems.Raise(ProblemKind, certificate.ChainFile, text, ProblemSeverity.Bad);
        }

        if (certificates.IsEmpty)
            return;

        var delay = certificates.Select(certificate => certificate.Time - now).Where(left => left > TimeSpan.Zero).Append(MaxExpiryCheckDelay).Min();
        Timers.StartSingleTimer(nameof(CheckExpiry), new CheckExpiry(), delay);
    }

    private sealed record CheckExpiry : INodeMessage;

    private sealed class Look : INodeMessage
    {
        public static readonly Look Instance = new();
    }
}
