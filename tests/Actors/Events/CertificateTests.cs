using Akka.Actor;
using HaActors.Actors.Events;
using HaActors.Actors.Messages;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;
using HaActors.Net.Status;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Events;

public sealed class CertificateTests : VirtualTimeTest
{
    private static readonly DateTime Today = DateTime.UnixEpoch;

    [Fact]
    public void Expiring_certificate_is_a_warning()
    {
        var tls = new TlsBindSettings([ExpiringIn("good.pem", 15), ExpiringIn("soon.pem", 13)], [], TlsVersion.Tls12, null, false);
        var settings = Samples.Settings("h1", []) with { Frontends = [Samples.Frontend with { Tls = tls }] };
        Start(CertificateActor.Props(settings, null, Services.Problems, Services.Time));

        var warned = Expect<EventMessages.WarningRaised>();
        Assert.Equal("www", warned.Subject);
        Assert.Equal(
            $"the certificate soon.pem expires on {Today.AddDays(13):yyyy-MM-dd HH:mm} UTC; renew it, or delete it and reload",
            warned.Text);
        var problem = Assert.Single(Services.Problems.Current);
        Assert.Equal(
            (ProblemKind.CertificateExpiring, ProblemSeverity.Warning, warned.Text), (problem.Kind, problem.Severity, problem.Text));
    }

    [Fact]
    public void Expiry_warning_is_raised_for_the_loaded_cluster_certificate()
    {
        var loaded =
            new CertificateExpiry("ha.cluster.tls.certificate", "h1", "node.pem", Today.AddDays(-1), "renew it and restart the node");
        Start(CertificateActor.Props(Samples.Settings("h1", []), loaded, Services.Problems, Services.Time));

        var warned = Expect<EventMessages.WarningRaised>();
        Assert.Equal("h1", warned.Subject);
        Assert.StartsWith("the certificate node.pem expired on ", warned.Text);
    }

    [Fact]
    public void Site_has_the_certificate_with_its_name_or_else_a_wildcard()
    {
        var tls = new TlsBindSettings(
            [ExpiringIn("all.pem", 20) with { Names = ["*.a.test"] }, ExpiringIn("shop.pem", 30) with { Names = ["shop.a.test"] }],
            [], TlsVersion.Tls12, null, false);
        var settings = Samples.Settings("h1", []) with
        {
            Frontends = [Samples.Frontend with { Name = SiteSettings.TlsFrontend, Tls = tls }],
            Sites =
            [
                new(["shop.a.test"], true, []), new(["blog.a.test"], true, []), new(["b.test"], true, []), new(["c.a.test"], false, []),
            ],
        };

        Start(CertificateActor.Props(settings, null, Services.Problems, Services.Time))
            .Tell(AdminMessages.GetCertificates.Instance);

        Assert.Equal(
            ["blog.a.test all.pem", "shop.a.test shop.pem"],
            Expect<AdminMessages.CertificateTable>().Sites.Select(each => $"{each.Key} {each.Value.Certificate}").Order());
    }

    [Theory]
    [InlineData(true, "expired")]
    [InlineData(false, "valid")]
    public void Expired_revocation_list_is_a_problem_and_fails_only_the_sites_that_require_it(bool isRequired, string state)
    {
        var tls = new TlsBindSettings([ExpiringIn("all.pem", 20) with { Names = ["*.a.test"] }], [], TlsVersion.Tls12, null, false)
        {
            ClientAuthByName = [new(["admin.a.test"], new("ca.pem", isRequired, "ca.crl"))],
        };
        var settings = Samples.Settings("h1", []) with
        {
            Frontends = [Samples.Frontend with { Name = SiteSettings.TlsFrontend, Tls = tls }],
            Sites = [new(["admin.a.test"], true, []), new(["shop.a.test"], true, [])],
            RevocationFiles = [new("ca.crl", "", [new("", Today.AddDays(-8), Today.AddDays(-1))])],
        };

        Start(CertificateActor.Props(settings, null, Services.Problems, Services.Time)).Tell(AdminMessages.GetCertificates.Instance);

        var sites = Expect<AdminMessages.CertificateTable>().Sites;
        Assert.Equal((state, "valid"), (sites["admin.a.test"].State, sites["shop.a.test"].State));
        Assert.StartsWith("the revocation list ca.crl expired", Assert.Single(Services.Problems.Current).Text);
    }

    [Fact]
    public void Certificates_are_listed_with_their_expiry_dates()
    {
        var tls = new TlsBindSettings(
            [ExpiringIn("good.pem", 0) with { NotAfter = new DateTime(2035, 1, 2, 3, 4, 5, DateTimeKind.Utc) }],
            [],
            TlsVersion.Tls12,
            null,
            false);
        Start(
            CertificateActor.Props(
                Samples.Settings("h1", []) with { Frontends = [Samples.Frontend with { Tls = tls }] },
                null,
                Services.Problems,
                Services.Time))
            .Tell(AdminMessages.GetCertificates.Instance);

        Assert.Equal(
            new AdminMessages.CertificateRow("www", "ha.frontends.www.tls.certificates", "good.pem", "2035-01-02T03:04:05.000Z")
            {
                Names = "good.pem",
                Warns = "2034-12-19T03:04:05.000Z",
            },
            Assert.Single(Expect<AdminMessages.CertificateTable>().Rows));
    }

    [Fact]
    public void Certificate_warning_is_listed_in_the_events_of_its_frontend()
    {
        var log = Start(EventLogActor.Props(Replication));
        log.Tell(new EventMessages.WarningRaised("www", "the certificate soon.pem ends"));
        log.Tell(new EventMessages.GetEvents(100, "www", 0));

        var row = Assert.Single(Expect<EventMessages.EventTable>().Rows);
        Assert.Equal(("warning", "www", "the certificate soon.pem ends"), (row.Kind, row.Subject, row.Text));
    }

    [Fact]
    public void Expired_certificate_is_reported_as_a_problem_until_it_is_replaced()
    {
        var expiring = new CertificateExpiry("ha.cluster.tls.certificate", "h1", "node.pem", Today.AddMilliseconds(300), "");
        var actor = Start(CertificateActor.Props(Samples.Settings("h1", []), expiring, Services.Problems, Services.Time));
        Assert.DoesNotContain(Services.Problems.Current, problem => problem.Kind == ProblemKind.Certificate);
        Until(() => Services.Problems.Current is [{ Kind: ProblemKind.Certificate }]);
        Assert.StartsWith("the certificate node.pem expired on ", Services.Problems.Current[0].Text);
        Assert.True(Services.Problems.Current[0].Since.UtcDateTime >= expiring.Time);

        Sys.Stop(actor);
        Start(
            CertificateActor.Props(
                Samples.Settings("h1", []), expiring with { Time = Today.AddDays(15) }, Services.Problems, Services.Time));
        Until(() => Services.Problems.Current.IsEmpty);
    }

    [Theory]
    [InlineData(6, 1)]
    [InlineData(45, 7.5)]
    [InlineData(365, 14)]
    public void Expiry_warning_period_scales_with_the_certificate_lifetime(int lifetimeDays, double warningDays)
    {
        var certificate = new CertificateExpiry("", "", "", Today, "") { NotBefore = Today.AddDays(-lifetimeDays) };
        Assert.Null(certificate.GetWarning(Today.AddDays(-warningDays - 0.01)));
        Assert.NotNull(certificate.GetWarning(Today.AddDays(-warningDays + 0.01)));
    }

    private static TlsCertificate ExpiringIn(string file, int days) => new(file, file, [], "") { NotAfter = Today.AddDays(days) };
}
