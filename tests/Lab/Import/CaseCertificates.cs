using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Import;

/// <summary>
/// The certificates valid, revoked, expired and foreign, for clients and servers. Each is for the host NAME.test. The folder has ca.pem,
/// which has issued all but foreign, and ca.crl.
/// </summary>
internal sealed class CaseCertificates : IDisposable
{
    private readonly TestCa _authority = new();
    private readonly TestCa _foreignAuthority = new();
    private readonly Dictionary<string, X509Certificate2> _certificates;

    public CaseCertificates()
    {
        var files = new Dictionary<string, IssuedCertificate>
        {
            ["valid"] = _authority.Issue("valid.test"),
            ["revoked"] = _authority.Issue("revoked.test"),
            ["expired"] = _authority.Issue("expired.test", validFor: TimeSpan.FromDays(-1)),
            ["foreign"] = _foreignAuthority.Issue("foreign.test"),
        };
        _authority.Revoke(files["revoked"]);
        _certificates = files.ToDictionary(
            each => each.Key, each => X509Certificate2.CreateFromPemFile(each.Value.Certificate, each.Value.Key));
    }

    public string Folder => _authority.Folder;

    public SslStreamCertificateContext this[string name] => SslStreamCertificateContext.Create(_certificates[name], null, offline: true);

    public void Dispose()
    {
        foreach (var certificate in _certificates.Values)
            certificate.Dispose();
        _authority.Dispose();
        _foreignAuthority.Dispose();
    }
}
