using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using HaActors.Lab.Network;

namespace HaActors.Lab.Https;

/// <summary>Let's Encrypt's test CA and its DNS server, on a host of the lab. Both processes are stopped when the lab is removed.</summary>
internal sealed class Pebble
{
    public const string EabKeyId = "lab";

    private readonly string _host;
    private readonly string _address;
    private readonly string _folder = LabNetwork.StateFolder;

    /// <param name="target">The address that every name resolves to.</param>
    /// <param name="dnsPort">Another port makes the CA query a name server that the caller runs on its host.</param>
    /// <param name="badNonces">The percentage of good nonces that the CA rejects.</param>
    /// <param name="servesDns">True if other hosts may use its DNS server. See <see cref="ResolverWrapper"/>.</param>
    public Pebble(
        string host, string address, string target, TimeSpan lifetime, bool requiresEab = false, int dnsPort = 8053, int badNonces = 10,
        bool servesDns = false)
    {
        (_host, _address) = (host, address);
        WriteServerCertificate();
        File.WriteAllText(PathOf("resolv.conf"), $"nameserver {address}\n");
        File.WriteAllText(PathOf("json"), JsonSerializer.Serialize(new
        {
            pebble = new
            {
                listenAddress = $"{address}:14000",
                managementListenAddress = $"{address}:15000",
                certificate = CaFile,
                privateKey = PathOf("key"),
                httpPort = 80,
                tlsPort = 443,
                certificateValidityPeriod = (int)lifetime.TotalSeconds,
                externalAccountBindingRequired = requiresEab,
                externalAccountMACKeys = new Dictionary<string, string> { [EabKeyId] = EabSecret },
            },
        }));
        Shell.Start(PathOf("dns.log"), "ip", BuildNetnsArguments(
            "pebble-challtestsrv", $"-dns01=127.0.0.1:8053{(servesDns ? $",{address}:53" : "")}", $"-management={address}:8055",
            "-http01=", "-https01=", "-tlsalpn01=", $"-defaultIPv4={target}", "-defaultIPv6=")).Dispose();
        Shell.Start(Log, "ip", BuildNetnsArguments(
            "env", "PEBBLE_VA_NOSLEEP=1", $"PEBBLE_WFE_NONCEREJECT={badNonces}", "PEBBLE_AUTHZREUSE=0",
            "pebble", "-config", PathOf("json"), "-dnsserver", $"127.0.0.1:{dnsPort}")).Dispose();
        foreach (var url in new[] { DnsUrl, DirectoryUrl, $"https://{address}:15000/roots/0" })
        {
            Shell.Run("ip", BuildNetnsArguments(
                "curl", "-sS", "--noproxy", "*", "--retry", "55", "--retry-delay", "1", "--retry-connrefused",
                "--cacert", CaFile, "-o", RootFile, url));
        }
    }

    public string DirectoryUrl => $"https://{_address}:14000/dir";

    /// <summary>The management API of the DNS server, which accepts <c>/set-txt</c> and <c>/clear-txt</c>.</summary>
    public string DnsUrl => $"http://{_address}:8055";

    /// <summary>The TLS certificate of the ACME server itself.</summary>
    public string CaFile => PathOf("pem");

    /// <summary>The root of the issued certificates.</summary>
    public string RootFile => PathOf("root.pem");

    public string EabSecret { get; } = RandomNumberGenerator.GetHexString(64);

    /// <summary>The configuration that makes all frontends use this CA.</summary>
    public string Config => $"ha.frontend-defaults.tls.acme {{ directory = \"{DirectoryUrl}\", ca-file = \"{CaFile}\" }}";

    /// <summary>The start of a command line whose program uses the CA's DNS server. "ip netns exec" gives it its own mounts.</summary>
    public string[] ResolverWrapper => ["sh", "-c", $"mount --bind {PathOf("resolv.conf")} /etc/resolv.conf && exec \"$@\"", "sh"];

    public int Orders => CountLogLines("orders in the db");

    public int Accounts => CountLogLines("accounts in memory");

    public int Validations => CountLogLines("Pulled a task from the Tasks queue");

    public int Certificates => CountLogLines("Issued certificate serial");

    private string Log => PathOf("log");

    /// <summary>Replaces the address of a name. Null restores the default.</summary>
    public void SetAddress(string name, string? address) => Shell.Run("ip", BuildNetnsArguments(
        "curl", "-fsS", "--noproxy", "*", "-d", JsonSerializer.Serialize(new { host = name, addresses = new[] { address } }),
        $"{DnsUrl}/{(address is null ? "clear" : "add")}-a"));

    /// <summary>Delays the CA's connections to port 80, which keeps an order open for a few seconds.</summary>
    public void HoldValidations() => Shell.Run("ip", BuildNetnsArguments(
        "nft", "add table ip hold; add chain ip hold in { type filter hook input priority 0; }; add rule ip hold in tcp sport 80 drop"));

    public void ReleaseValidations() => Shell.Run("ip", BuildNetnsArguments("nft", "delete table ip hold"));

    private int CountLogLines(string text) => File.ReadLines(Log).Count(line => line.Contains(text, StringComparison.Ordinal));

    private string PathOf(string extension) => Path.Combine(_folder, $"pebble.{extension}");

    private string[] BuildNetnsArguments(params string[] command) => ["netns", "exec", LabNetwork.NamespaceOf(_host), .. command];

    private void WriteServerCertificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=pebble", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Parse(_address));
        request.CertificateExtensions.Add(names.Build());
        using var certificate = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        File.WriteAllText(CaFile, certificate.ExportCertificatePem());
        File.WriteAllText(PathOf("key"), key.ExportPkcs8PrivateKeyPem());
    }
}
