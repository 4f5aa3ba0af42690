using HaActors.Net.Certificates;
using HaActors.Net.Model.Tls;
using HaActors.Net.Traffic;
using HaActors.Proxy.Tls;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Tls;

/// <summary>A reload or renewal loads only the certificates that have changed.</summary>
public sealed class ContextReuseTests : IDisposable
{
    private readonly TestCa _ca = new();
    private readonly TicketKeyRing _keys = new();
    private readonly LiveCertificates _live = new();

    public void Dispose() => _ca.Dispose();

    [Fact]
    public void Reload_keeps_the_contexts_of_unchanged_certificates()
    {
        var settings = Settings("a.test", "b.test", "c.test");
        var before = Create(settings);
        var after = Create(settings with { Certificates = settings.Certificates.SetItem(2, Issue("c.test")) }, before);

        Assert.Same(before.FindContext("b.test"u8), after.FindContext("b.test"u8));
        Assert.NotSame(before.FindContext("c.test"u8), after.FindContext("c.test"u8));
    }

    [Fact]
    public void First_context_is_not_passed_on_because_it_calls_its_own_terminator()
    {
        var settings = Settings("a.test", "b.test");
        var before = Create(settings);
        var after = Create(settings with { Certificates = [.. settings.Certificates.Reverse()] }, before);

        Assert.NotSame(before.FindContext("a.test"u8), after.FindContext("a.test"u8));
        Assert.NotSame(before.FindContext("b.test"u8), after.FindContext("b.test"u8));
    }

    [Fact]
    public void Changed_options_replace_all_contexts()
    {
        var settings = Settings("a.test", "b.test");
        var before = Create(settings);
        TlsBindSettings[] changes =
        [
            settings with { Protocols = ["http/1.1"] },
            settings with { Minimum = TlsVersion.Tls13 },
            settings with { PrefersClientCiphers = true },
            settings with { Algorithms = new TlsAlgorithms(Groups: "P-256") },
        ];

        Assert.All(changes, changed => Assert.NotSame(before.FindContext("b.test"u8), Create(changed, before).FindContext("b.test"u8)));
    }

    [Fact]
    public void Pending_certificates_share_one_context_until_they_are_issued()
    {
        string[] names = ["a.test", "b.test", "c.test", "d.test"];
        var orders = names.Select(name => new AcmeSettings([name], "https://ca.test")).ToList();
        var pending = Create(TlsTestSite.Settings([.. orders.Select(CertificateFactory.CreatePlaceholder)]));
        _live.SetIssued([new(orders[1].Id, Issue("b.test"))]);
        var renewed = pending.Renew();

        Assert.Same(pending.FindContext("a.test"u8), pending.FindContext("b.test"u8));
        Assert.NotSame(renewed.FindContext("a.test"u8), renewed.FindContext("b.test"u8));
        Assert.Same(renewed.FindContext("c.test"u8), renewed.FindContext("d.test"u8));
        Assert.Same(renewed.FindContext("b.test"u8), renewed.Renew().FindContext("b.test"u8));
    }

    [Fact]
    public void Kept_context_negotiates_and_resumes_sessions_after_its_first_terminator_is_collected()
    {
        var settings = Settings("a.test", "b.test");
        var session = Path.Combine(_ca.Folder, "session");
        using var site = new TlsTestSite(settings);
        site.Reload(settings with { Certificates = settings.Certificates.Add(Issue("c.test")) });
        GC.Collect();
        GC.WaitForPendingFinalizers();

        var output = site.Get($"-servername b.test -alpn http/1.1 -sess_out {session}", "b.test");

        Assert.Matches("subject=CN ?= ?b.test", output);
        Assert.Contains("ALPN protocol: http/1.1", output);
        Assert.Contains("Reused", site.Get($"-servername b.test -alpn http/1.1 -sess_in {session}", "b.test"));
    }

    [Fact]
    public void Listed_name_has_a_context_only_on_its_frontend_and_keeps_it_until_its_certificate_changes()
    {
        var settings = Settings("a.test", "b.test");
        var before = Create(settings);
        var configured = before.FindContext("b.test"u8);
        ListedHost[] hosts = [.. "b c d".Split(' ').Select(x => new ListedHost($"{x}.test", "site", "www", Issue($"{x}.test")))];
        _live.Listed.Change([hosts[0], hosts[1], hosts[2] with { Frontend = "other" }], []);
        var listed = before.FindContext("C.test."u8);

        Assert.NotNull(listed);
        Assert.Same(listed, Create(settings, before).FindContext("c.test"u8));
        Assert.Same(configured, before.FindContext("b.test"u8));
        Assert.Null(before.FindContext("d.test"u8));

        _live.Listed.Change([hosts[1] with { Certificate = Issue("c.test") }], []);
        Assert.NotSame(listed, before.FindContext("c.test"u8));
    }

    private TlsTerminator Create(TlsBindSettings settings, TlsTerminator? previous = null) => new("www", settings, _keys, _live, previous);

    private TlsBindSettings Settings(params string[] names) => TlsTestSite.Settings([.. names.Select(Issue)]);

    private TlsCertificate Issue(string name)
    {
        var files = _ca.ForBind(name);
        return CertificateFactory.Parse(new PemPair(File.ReadAllText(files.ChainFile), File.ReadAllText(files.KeyFile)), name, name);
    }
}
