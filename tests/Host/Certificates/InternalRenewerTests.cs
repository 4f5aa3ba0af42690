using System.Text.Json;
using HaActors.Config;
using HaActors.Host.Certificates;
using HaActors.Host.State;
using HaActors.Net.Certificates;
using HaActors.Net.Model.Tls;
using HaActors.Net.Status;
using HaActors.Proxy.Protocol;
using HaActors.Tests.Shared;
using Microsoft.Extensions.Logging.Abstractions;

namespace HaActors.Host.Tests.Certificates;

public sealed class InternalRenewerTests : IDisposable
{
    private readonly DateTime _start = DateTime.UtcNow;
    private readonly TempFiles _files = new();
    private readonly LiveCertificates _live = new(), _worker = new();
    private readonly NodeProblems _problems = new(TimeProvider.System);
    private readonly InternalRenewer _renewer;
    private readonly string _root;
    private readonly TlsCertificate _configured;
    private HostSettings _settings;

    public InternalRenewerTests()
    {
        _root = _files.Write("internal-ca.key", InternalRoot.Generate(_start));
        _renewer = new InternalRenewer(_live, lastRoot: null, _problems, NullLogger.Instance);
        _live.Changed += () => _worker.Import(_live.Export());
        _settings = Read();
        _configured = _settings.Services.Frontends[0].Tls!.Certificates[0];
    }

    public void Dispose() => _files.Dispose();

    [Fact]
    public void Certificate_is_renewed_every_20_days_and_never_comes_close_to_its_expiry()
    {
        var served = Enumerable.Range(0, 365).Select(day => (Day: day, Certificate: Poll(day))).ToList();

        Assert.All(served, each => Assert.InRange((each.Certificate.NotAfter - _start).TotalDays - each.Day, 9, 31));
        Assert.Equal(19, served.DistinctBy(each => each.Certificate.Pem!.Key).Count());
        Assert.Empty(_problems.Current);
    }

    [Fact]
    public void Reload_keeps_the_certificate_and_its_renewal()
    {
        var first = Poll(0);
        _settings = Read();

        Assert.Same(first, Poll(1));
        Assert.True(Poll(21).NotAfter > first.NotAfter);
    }

    [Fact]
    public void Certificate_follows_a_clock_that_jumps_ahead_and_back()
    {
        foreach (var day in new[] { 400, 2 })
            Assert.InRange(_start.AddDays(day), Poll(day).NotBefore, Poll(day).NotAfter);
    }

    [Theory]
    [InlineData(-20000, "is not valid before")]
    [InlineData(4000, "expired on")]
    public void Clock_outside_the_validity_of_the_root_is_reported_and_the_certificate_stays(int day, string text)
    {
        Assert.Same(Poll(0), Poll(day));
        Assert.Contains(text, Assert.Single(_problems.Current).Text);

        Poll(0);
        Assert.Empty(_problems.Current);
    }

    [Fact]
    public void Expiry_of_the_root_is_reported_months_ahead_and_causes_no_repeated_renewals()
    {
        Poll(3500);

        Assert.Contains("expires on", Assert.Single(_problems.Current).Text);
        Assert.Same(Poll(3648), Poll(3649));
    }

    [Fact]
    public void Worker_gets_the_key_of_the_certificate_and_not_that_of_the_root()
    {
        var leaf = Poll(21);
        var sent = JsonSerializer.Serialize(_live.Export(), WorkerJson.Trusted)
            + JsonSerializer.Serialize(_settings.Services.Frontends[0], WorkerJson.Trusted);

        Assert.Contains(SecretOf(leaf.Pem!.Key), sent);
        Assert.DoesNotContain(SecretOf(File.ReadAllText(_root)), sent);

        static string SecretOf(string pem) => JsonEncodedText.Encode(pem.Split("PRIVATE KEY-----\n")[1].Split('\n')[1]).Value;
    }

    [Fact]
    public void Start_with_another_root_is_reported_until_a_reload_restores_the_previous_one()
    {
        Assert.Empty(RunNode(_settings));
        Assert.Empty(RunNode(Read()));
        File.WriteAllText(_root, InternalRoot.Generate(_start));

        Assert.Empty(RunNode(Read(), _settings));
        Assert.Contains(_settings.InternalRoot!.Fingerprint, Assert.Single(RunNode(Read(), Read())).Text);
        Assert.Empty(RunNode(Read()));
    }

    /// <summary>Starts with the first settings, reloads the others, and stops.</summary>
    private Problem[] RunNode(params HostSettings[] readings)
    {
        var problems = new NodeProblems(TimeProvider.System);
        using var state = new StoredState(_files.Folder, problems, NullLogger.Instance);
        var renewer = new InternalRenewer(_live, state.OpenRootFingerprint(), problems, NullLogger.Instance);
        foreach (var settings in readings)
            renewer.Poll(settings, _start);
        return [.. problems.Current];
    }

    private HostSettings Read() =>
        TestConfig.File(_files.Write("node.conf", "ha.sites.\"app.test:8443\" { respond = 200, certificate = internal }")).Settings!;

    private TlsCertificate Poll(int day)
    {
        _renewer.Poll(_settings, _start.AddDays(day));
        return _worker.Resolve(_configured);
    }
}
