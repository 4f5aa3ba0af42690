using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using HaActors.Lab.Network;
using HaActors.Tests.Shared;

namespace HaActors.Bench.Growth;

/// <summary>Measures a frontend with many ECDSA P-256 certificates, each in one file with its key.</summary>
internal static class CertificateGrowth
{
    private const int Handshakes = 50;

    // A node examines the certificate files twice, two seconds apart, after each start and reload. The benchmark waits this long so that
    // this work is counted as part of the start or reload.
    private static readonly TimeSpan WatcherTime = TimeSpan.FromSeconds(6);

    public static void Measure(string programs)
    {
        using var pair = new NodePair(programs, "certificates", 1000);
        foreach (var node in pair.Nodes)
        {
            Directory.CreateDirectory(FolderOf(node));
            for (var site = 1; site <= node.Size; site++)
                IssueCertificate(node, site);
        }

        pair.Compare("start and the next 6 s, ms", node =>
            (node.Start(backends: 0, [$"ha.frontends.www.tls.certificates = \"{FolderOf(node)}\""]) + MeasureFileWatcher(node))
                .TotalMilliseconds);
        pair.Compare("full handshake for the last name, µs", MeasureHandshake, rounds: 5, warmUps: 1);
        pair.CompareIdle();
        pair.Compare("reload of the frontend and the next 6 s, ms", node =>
            (node.MeasureCpu(node.Reload) + MeasureFileWatcher(node)).TotalMilliseconds);
        pair.Compare("renewal of one file, ms", MeasureRenewal);
        pair.Compare("resident memory, MB", node => node.Node.Resources().ResidentMegabytes);
    }

    private static string FolderOf(SizedNode node) => Path.Combine(LabNetwork.StateFolder, $"{node.Node.Name}-certificates");

    private static string HostNameOf(int site) => $"site{site:0000}.bench.test";

    private static TimeSpan MeasureFileWatcher(SizedNode node) => node.MeasureCpu(() => Thread.Sleep(WatcherTime));

    /// <returns>The certificate's hash.</returns>
    private static string IssueCertificate(SizedNode node, int site)
    {
        using var certificate = TestCa.SelfSigned(HostNameOf(site), TimeSpan.FromDays(300));
        using var key = certificate.GetECDsaPrivateKey()!;
        var file = Path.Combine(FolderOf(node), $"{HostNameOf(site)}.pem");
        File.WriteAllText(file, $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}\n");
        File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        return certificate.GetCertHashString();
    }

    private static double MeasureHandshake(SizedNode node) => node.MeasureCpu(() =>
    {
        for (var i = 0; i < Handshakes; i++)
            FetchCertificateHash(HostNameOf(node.Size));
    }).TotalMicroseconds / Handshakes;

    private static double MeasureRenewal(SizedNode node) => node.MeasureCpu(() =>
    {
        var renewed = IssueCertificate(node, node.Size);
        Wait.Until(
            $"the renewed certificate of {node.Node.Name}",
            () => File.ReadAllText(node.Node.Log).Contains("Loaded the changed certificate", StringComparison.Ordinal)
                && FetchCertificateHash(HostNameOf(node.Size)) == renewed,
            node.Node);
    }).TotalMilliseconds;

    /// <returns>The hash of the node's certificate, which must be for the name.</returns>
    private static string FetchCertificateHash(string name)
    {
        using var client = new TcpClient(AddressFamily.InterNetwork) { ReceiveTimeout = HttpClients.TimeoutMilliseconds };
        client.Connect(IPAddress.Loopback, SizedNode.Port);
        using var stream = new SslStream(client.GetStream());
        stream.AuthenticateAsClient(new SslClientAuthenticationOptions
        {
            TargetHost = name,
            AllowTlsResume = false,
            // The certificates are self-signed. With an empty trust store, the client does not search the system's trust store.
            CertificateChainPolicy = new() { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck },
            RemoteCertificateValidationCallback = (_, _, _, errors) => errors == SslPolicyErrors.RemoteCertificateChainErrors,
        });
        return stream.RemoteCertificate!.GetCertHashString();
    }
}
