using System.Diagnostics;
using System.Security.Cryptography;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;
using HaActors.Proxy.Actions;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Tls;

/// <summary>An HTTPS frontend that responds with 200, and <c>openssl s_client</c> as its client.</summary>
internal sealed class TlsTestSite : IDisposable
{
    public const string Ok = "HTTP/1.1 200";

    public TlsTestSite(TlsBindSettings tls)
    {
        Plane = new ProxyFixture(loops: 1, http: new HttpSettings { Rules = [new(null, new ReturnAction(200, "", ""))] }, tls: tls);
    }

    public ProxyFixture Plane { get; }

    public static TlsBindSettings Settings(params TlsCertificate[] certificates) =>
        new([.. certificates], ["h2", "http/1.1"], TlsVersion.Tls12, null, false);

    /// <summary>A self-signed RSA certificate, in the folder of a CA.</summary>
    public static TlsCertificate Rsa(TestCa authority, string name)
    {
        using var key = RSA.Create(2048);
        using var certificate = TestCa.SelfSigned(name, TimeSpan.FromDays(1), key);
        var file = Path.Combine(authority.Folder, $"{name}.rsa.pem");
        File.WriteAllText(file, $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}\n");
        return new TlsCertificate(file, file, [name], file) { KeyAlgorithm = certificate.GetKeyAlgorithm() };
    }

    public void Reload(TlsBindSettings tls) => Plane.Plane.OpenFrontend(Plane.Frontend with { Tls = tls });

    /// <summary>Sends one request and returns everything that the client prints, including the response and errors.</summary>
    public string Get(string options, string host = "localhost", string target = "/")
    {
        Needs.OpenSsl();
        using var client = Process.Start(new ProcessStartInfo("openssl", $"s_client -connect {Plane.Endpoint} -ign_eof {options}")
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        try
        {
            client.StandardInput.Write($"GET {target} HTTP/1.1\r\nHost: {host}\r\nConnection: close\r\n\r\n");
        }
        catch (IOException)
        {
            // The handshake has already failed.
        }

        var output = client.StandardOutput.ReadToEnd() + client.StandardError.ReadToEnd();
        client.WaitForExit();
        return output;
    }

    public void Dispose() => Plane.Dispose();
}
