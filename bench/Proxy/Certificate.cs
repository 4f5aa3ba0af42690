using System.Security.Cryptography;
using HaActors.Tests.Shared;

namespace HaActors.Bench.Proxy;

/// <summary>The certificate of both contenders: self-signed 2048-bit RSA, in one file with its key.</summary>
internal sealed class Certificate
{
    public Certificate(string folder)
    {
        using var key = RSA.Create(2048);
        using var certificate = TestCa.SelfSigned("bench.test", TimeSpan.FromDays(2), key);
        File = Path.Combine(folder, "bench.pem");
        System.IO.File.WriteAllText(File, certificate.ExportCertificatePem() + "\n" + key.ExportPkcs8PrivateKeyPem() + "\n");
    }

    /// <summary>Certificate and key.</summary>
    public string File { get; }
}
