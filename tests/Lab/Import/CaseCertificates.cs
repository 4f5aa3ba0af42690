using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Import;

/// <summary>
/// The certificates valid, revoked, expired and foreign, for clients and servers. Each is for the host NAME.test. The folder has ca.pem,
/// which has issued all but foreign, and ca.crl. Further client certificates have unusual subjects.
/// </summary>
internal sealed class CaseCertificates : IDisposable
{
    private const string CommonName = "2.5.4.3";
    private const string Unit = "2.5.4.11";
    private const string Mail = "1.2.840.113549.1.9.1";
    private const string Private = "1.3.6.1.4.1.32473.1";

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
            ["repeated"] = Issue("repeated", (Unit, "Staff"), (Unit, "admins"), (CommonName, "other"), (CommonName, "valid.test")),
            ["special"] = Issue("special", (Unit, "a+b=\"c\"\\ 5%"), (CommonName, "Müller, Jörg"), (Mail, "j@site.test"), (Private, "7")),
            ["lookalike"] = Issue("lookalike", (Unit, "x/CN=valid.test"), (CommonName, "other,valid.test")),
            ["padded"] = Issue("padded", (CommonName, "valid.test ")),
            ["multiline"] = Issue("multiline", (CommonName, "valid.test\r\nX-Role: admin")),
            ["nameless"] = Issue("nameless", (Unit, "staff")),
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

    private IssuedCertificate Issue(string name, params (string Oid, string Value)[] attributes)
    {
        // The builder encodes its last attribute first.
        var subject = new X500DistinguishedNameBuilder();
        foreach (var (oid, value) in Enumerable.Reverse(attributes))
            subject.Add(oid, value);
        return _authority.Issue(subject.Build(), name);
    }
}
