using System.Buffers.Text;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;

namespace HaActors.Host.Tests.Acme;

/// <summary>A CA without sockets, for what Debian's Pebble cannot do: renewal information, rate limits and faults.</summary>
internal sealed class FakeCa(TimeProvider time) : HttpMessageHandler
{
    public const string Url = "https://ca.invalid";
    public const string Name = "www.test";

    private string _status = "";
    private string _chain = "";

    /// <summary>The path of each request.</summary>
    public List<string> Requests { get; } = [];

    /// <summary>The payloads of the orders that were created.</summary>
    public List<JsonNode> Orders { get; } = [];

    /// <summary>Receives the path and the payload. A result replaces the regular response.</summary>
    public Func<string, JsonNode?, HttpResponseMessage?> Intercept { get; set; } = (_, _) => null;

    public (DateTimeOffset Start, DateTimeOffset End)? Window { get; set; }

    public string[] Profiles { get; set; } = [];

    public bool FailsValidation { get; set; }

    public string[] ChallengeTypes { get; set; } = ["http-01", "tls-alpn-01", "dns-01"];

    /// <summary>Processes a request whose response an interceptor then replaces.</summary>
    public void Process(string path, JsonNode? payload) => Handle(path, payload);

    public static HttpResponseMessage Error(int status, string type, TimeSpan? retryAfter = null) => new((HttpStatusCode)status)
    {
        Content = JsonContent.Create(new { type = $"urn:ietf:params:acme:error:{type}", detail = "refused" }),
        Headers = { RetryAfter = retryAfter is { } wait ? new(wait) : null },
    };

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancel)
    {
        var path = request.RequestUri!.AbsolutePath;
        var encoded = request.Content is null ? "" : (string)JsonNode.Parse(await request.Content.ReadAsStringAsync(cancel))!["payload"]!;
        var payload = encoded.Length == 0 ? null : JsonNode.Parse(Base64Url.DecodeFromChars(encoded));
        Requests.Add(path);
        var response = Intercept(path, payload)
            ?? new() { Content = path == "/chain" ? new StringContent(_chain) : JsonContent.Create(Handle(path, payload)) };
        response.Headers.Add("Replay-Nonce", $"n{Requests.Count}");
        response.Headers.Location = new Uri(Url + path);
        return response;
    }

    private object Handle(string path, JsonNode? payload)
    {
        switch (path.Split('/')[1])
        {
            case "directory":
                var renewalInfo = Window is null ? null : $"{Url}/ari";
                var meta = Profiles.Length == 0 ? null : new { profiles = Profiles.ToDictionary(name => name, _ => "A profile.") };
                return new { newNonce = $"{Url}/nonce", newAccount = $"{Url}/account", newOrder = $"{Url}/order", renewalInfo, meta };
            case "ari":
                return new { suggestedWindow = new { Window!.Value.Start, Window.Value.End } };
            case "authz":
                var error = _status == "invalid" ? new { detail = "connection refused" } : null;
                var challenges = ChallengeTypes
                    .Select(type => new { type, url = $"{Url}/challenge/{type}", status = _status, token = "token", error });
                return new { status = _status, identifier = new { value = Name }, challenges };
            case "order" when payload is not null:
                Orders.Add(payload);
                _status = "pending";
                break;
            case "challenge":
                _status = FailsValidation ? "invalid" : "ready";
                break;
            case "finalize":
                (_status, _chain) = ("valid", Issue((string)payload!["csr"]!));
                break;
        }

        string[] authorizations = [$"{Url}/authz"];
        return new { status = _status, authorizations, finalize = $"{Url}/finalize", certificate = $"{Url}/chain" };
    }

    // With the key identifier and serial number of the example in RFC 9773 section 4.1.
    private string Issue(string csr)
    {
        var request = CertificateRequest.LoadSigningRequest(
            Base64Url.DecodeFromChars(csr), HashAlgorithmName.SHA256, CertificateRequestLoadOptions.UnsafeLoadCertificateExtensions);
        var issuer = Convert.FromHexString("69885B6B87464041E1B37B847BA0AE2CDE01C8D4");
        request.CertificateExtensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromSubjectKeyIdentifier(issuer));
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var now = time.GetUtcNow();
        using var issued = request.Create(
            new("CN=ca"), X509SignatureGenerator.CreateForECDsa(key), now, now.AddDays(90), [0x87, 0x65, 0x43, 0x21]);
        return issued.ExportCertificatePem();
    }
}
