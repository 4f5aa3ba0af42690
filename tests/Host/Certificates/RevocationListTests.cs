using HaActors.Host.Certificates;
using HaActors.Net.Certificates;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;
using HaActors.Net.Status;
using HaActors.Tests.Shared;
using Microsoft.Extensions.Logging.Abstractions;

namespace HaActors.Host.Tests.Certificates;

/// <summary>The renewal of a revocation list that has expired.</summary>
public sealed class RevocationListTests : IDisposable
{
    private readonly TestCa _ca = new();
    private readonly LiveCertificates _live = new();
    private readonly NodeProblems _problems = new(TimeProvider.System);
    private readonly List<byte[]> _sent = [];
    private readonly NodeConfiguration _settings;
    private readonly string _file;

    public RevocationListTests()
    {
        var site = _ca.Issue("www.test");
        _file = _ca.Revoke(DateTimeOffset.UtcNow.AddDays(-3));
        _settings = TestConfig.ReadValid(TestConfig.Node + TestConfig.App + $$"""
            ha.frontends.www { bind = "*:443", backend = app, tls { certificates = "{{site.Certificate}}", key = "{{site.Key}}" } }
            ha.frontends.www.tls { client-ca = "{{_ca.CaFile}}", client-crl = "{{_file}}" }
            """).Services;
        _live.RevocationFileChanging += (_, content) => _sent.Add(content);
    }

    private string? Warning => CertificateExpiry.ListAll(_settings, _live.Resolve, _live.Resolve)
        .Single(each => each.Key == "ha.frontends.www.tls.client-crl").GetWarning(DateTime.UtcNow);

    public void Dispose() => _ca.Dispose();

    [Fact]
    public void Newer_list_is_loaded_and_ends_the_warning()
    {
        Assert.StartsWith($"the revocation list {_file} expired on", Warning);
        _ca.Revoke();
        Poll();

        Assert.Equal(File.ReadAllBytes(_file), Assert.Single(_sent));
        Assert.Null(Warning);
    }

    [Theory]
    [InlineData(-4, "is older")]
    [InlineData(-2, "expired at")]
    [InlineData(1, "is not valid before")]
    public void List_with_wrong_dates_is_refused(int days, string reason)
    {
        _ca.Revoke(DateTimeOffset.UtcNow.AddDays(days));
        AssertRefused(reason);
    }

    [Fact]
    public void List_of_another_ca_is_refused()
    {
        using var other = new TestCa();
        File.Copy(other.Revoke(), _file, overwrite: true);
        AssertRefused("lacks the list of a CA");
    }

    [Fact]
    public void Empty_file_is_refused()
    {
        File.WriteAllText(_file, "");
        AssertRefused("Cannot load");
    }

    private void AssertRefused(string reason)
    {
        Poll();
        Assert.Contains(reason, Assert.Single(_problems.Current).Text);
        Assert.Empty(_sent);
    }

    private void Poll()
    {
        var watcher = new CertificateWatcher(_live, _problems, TimeProvider.System, NullLogger.Instance);
        watcher.Poll(_settings);
        watcher.Poll(_settings);
    }
}
