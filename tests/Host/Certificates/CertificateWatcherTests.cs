using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using HaActors.Config;
using HaActors.Host.Certificates;
using HaActors.Net.Certificates;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;
using HaActors.Net.Status;
using HaActors.Tests.Shared;
using Microsoft.Extensions.Logging.Abstractions;

namespace HaActors.Host.Tests.Certificates;

/// <summary>Certificates in certbot's layout, and their renewal.</summary>
public sealed class CertificateWatcherTests : IDisposable
{
    private readonly TestCa _ca = new();
    private readonly LiveCertificates _live = new();
    private readonly NodeProblems _problems = new(TimeProvider.System);
    private readonly CertificateWatcher _watcher;
    private int _version;

    public CertificateWatcherTests()
    {
        _watcher = new CertificateWatcher(_live, _problems, TimeProvider.System, NullLogger.Instance);
        Renew("a.test");
        Renew("b.test");
    }

    private string Folder => Path.Combine(_ca.Folder, "live");

    public void Dispose() => _ca.Dispose();

    [Theory]
    [InlineData("certificates = \"LIVE\"", "a.test b.test")]
    [InlineData("certificates = \"LIVE/b.test/\"", "b.test")]
    [InlineData("certificates = \"LIVE/b.test/fullchain.pem\"", "b.test")]
    [InlineData("certificates = \"LIVE/../1.chain\", key = \"LIVE/../1.private\"", "a.test")]
    public void Certificate_chain_and_key_are_found_from_a_folder_or_file_path(string keys, string names) =>
        Assert.Equal(names, string.Join(' ', TlsCertificate.ListFileBased(Read(keys).Settings!.Services).SelectMany(each => each.Names)));

    [Fact]
    public void Single_key_file_configured_for_several_certificates_is_rejected() =>
        Assert.Equal("ha.frontends.www.tls.key", Assert.Single(Read("certificates = \"LIVE\", key = \"LIVE/../1.private\"").Errors).Path);

    [Fact]
    public void Renewed_certificate_behind_a_symlink_is_picked_up_even_after_a_reload()
    {
        var opened = Read().Settings!.Services;
        Poll(opened);
        var reloaded = Read().Settings!.Services;
        Poll(reloaded);
        Renew("a.test");
        Poll(reloaded);

        Assert.Equal(File.ReadAllText($"{Folder}/a.test/fullchain.pem"), Served(opened));
    }

    [Fact]
    public void New_certificate_that_does_not_match_its_key_is_reported_and_the_previous_certificate_is_still_served()
    {
        var settings = Read().Settings!.Services;
        var before = Served(settings);
        File.Copy($"{Folder}/b.test/fullchain.pem", $"{Folder}/../1.chain", overwrite: true);
        Poll(settings);
        Assert.Equal((before, ProblemKind.CertificateFile), (Served(settings), Assert.Single(_problems.Current).Kind));

        Renew("a.test");
        Poll(settings);
        Assert.NotEqual(before, Served(settings));
        Assert.Empty(_problems.Current);
    }

    [Theory]
    [InlineData("a.test", -9, -1, "expired")]
    [InlineData("a.test", 1, 9, "not valid before")]
    [InlineData("other.example", -1, 9, "not valid for a.test")]
    public void Plainly_worse_certificate_does_not_replace_a_valid_one(string name, int fromDay, int toDay, string reason)
    {
        var settings = Read().Settings!.Services;
        var before = Served(settings);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var worse = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(fromDay), DateTimeOffset.UtcNow.AddDays(toDay));
        File.WriteAllText($"{_ca.Folder}/1.chain", worse.ExportCertificatePem());
        File.WriteAllText($"{_ca.Folder}/1.private", key.ExportPkcs8PrivateKeyPem());
        Poll(settings);

        Assert.Equal(before, Served(settings));
        Assert.Contains(reason, Assert.Single(_problems.Current).Text);
    }

    [Theory]
    [InlineData("1.chain")]
    [InlineData("1.private")]
    public void Damaged_file_is_reported_until_its_content_is_restored(string name)
    {
        var settings = Read().Settings!.Services;
        var file = Path.Combine(_ca.Folder, name);
        var content = File.ReadAllText(file);
        File.WriteAllText(file, "damaged");
        Poll(settings);
        Assert.Single(_problems.Current);

        File.WriteAllText(file, content);
        Poll(settings);
        Assert.Empty(_problems.Current);
    }

    [Fact]
    public void Renewed_certificate_counts_as_a_change_on_reload_but_not_as_a_configuration_mismatch_between_nodes()
    {
        var before = Read();
        Renew("b.test");

        Assert.False(ConfigChanges.Between(before.Written, Read().Written).IsEmpty);
        Assert.Equal(before.Settings!.Services.Fingerprint!.Hash, Read().Settings!.Services.Fingerprint!.Hash);
    }

    private ConfigResult Read(string keys = "certificates = \"LIVE\"") =>
        TestConfig.Text(
            $$"""{{TestConfig.Node}}ha.frontends.www { bind = "*:443", mode = http, tls { {{keys.Replace("LIVE", Folder)}} } }""");

    private string Served(NodeConfiguration settings) =>
        _live.Resolve(TlsCertificate.ListFileBased(settings).First()).Pem!.Chain.TrimEnd();

    private void Poll(NodeConfiguration settings)
    {
        _watcher.Poll(settings);
        _watcher.Poll(settings);
    }

    private void Renew(string name)
    {
        var (issued, folder) = (_ca.Issue(name), Directory.CreateDirectory(Path.Combine(Folder, name)).FullName);
        var archive = Path.Combine(_ca.Folder, $"{++_version}");
        File.Move(issued.Certificate, $"{archive}.chain");
        File.Move(issued.Key, $"{archive}.private");
        File.SetLastWriteTimeUtc($"{archive}.chain", DateTime.UnixEpoch.AddDays(_version));
        foreach (var (link, target) in new[] { ("cert.pem", "chain"), ("fullchain.pem", "chain"), ("privkey.pem", "private") })
        {
            File.Delete(Path.Combine(folder, link));
            File.CreateSymbolicLink(Path.Combine(folder, link), $"{archive}.{target}");
        }
    }
}
