using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Passwords;
using HaActors.Proxy.Actions;
using HaActors.Proxy.Tests.Tls;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.Cache.CacheFixture;

namespace HaActors.Proxy.Tests.Cache;

/// <summary>
/// Users with different credentials send random concurrent requests over HTTP/1 and HTTP/2. Every body names the request for which the
/// server made it, and the test decides from the page's headers whether its recipient may see it.
/// </summary>
[Trait("Tier", "Full")]
public sealed class IsolationTests : IDisposable
{
    private static readonly string[] Controls =
    [
        "", "max-age=600", "public, max-age=600", "s-maxage=600", "private, max-age=600", "no-store, max-age=600", "no-cache",
        "max-age=0, stale-while-revalidate=600", "public, max-age=0, stale-if-error=600", "max-age=600, set-cookie",
        "max-age=0, must-revalidate",
    ];

    private static readonly string[] Varies = ["", "Accept-Language", "Cookie", "Authorization, X-User", "*"];

    private static readonly string[] Logins = ["none", "cookie", "bearer", "basic", "forward", "certificate"];

    private readonly TestCa _authority = new();
    private readonly ProxyFixture _proxy;
    private int _served;

    public IsolationTests()
    {
        var hash = PasswordHash.Create("secret");
        var users = new UserList(new Dictionary<string, string> { ["basic1"] = hash, ["basic2"] = hash });
        HttpSettings http = new()
        {
            Rules =
            [
                new(HasHeader("x-basic"), new BasicAuthAction(users, "r")),
                // Without their credentials, only the proxy knows that these requests are authenticated.
                new(HasHeader("x-basic"), new DeleteHeaderAction("Authorization")),
                new(HasHeader("x-token"), new ForwardAuthAction("app", "/verify", ["X-User"])),
            ],
        };
        var tls = TlsTestSite.Settings(_authority.ForBind("localhost")) with { ClientCaFile = _authority.CaFile };
        _proxy = new ProxyFixture(http: http, tls: tls);
        var listener = _proxy.Listen();
        _proxy.Plane.ReplacePool(ProxyFixture.Pool(0, listener) with
        {
            Http = new() { Cache = new() { DefaultMaxAge = TimeSpan.FromMinutes(10) } },
        });
        _proxy.Plane.RunOnEveryLoop((_, _) => { });
        RunOnThread(() =>
        {
            while (listener.Accept() is { } connection)
                RunOnThread(() => Serve(connection));
        });
    }

    public void Dispose()
    {
        _proxy.Dispose();
        _authority.Dispose();
    }

    [Fact]
    public async Task No_response_reaches_a_client_that_may_not_see_it()
    {
        var seed = Random.Shared.Next();
        var users = Logins.SelectMany(login => new[] { new User(login, 1), new User(login, 2) });

        await Task.WhenAll(users.Select((user, i) => Task.Run(() => BrowseAsync(user, new Random(seed ^ i)))));

        // Otherwise the test would pass without a cache.
        var counters = _proxy.Plane.ReadCounters().Backends.Single().Cache!;
        Assert.All([counters.Hits, counters.Stale, counters.Revalidated], count => Assert.True(count > 0));
    }

    private static HttpCondition.HeaderCount HasHeader(string name) => new(name, false, 1, int.MaxValue);

    private static void RunOnThread(Action work) => new Thread(() =>
    {
        try
        {
            work();
        }
        catch (Exception error) when (error is SocketException or ObjectDisposedException)
        {
            // The proxy or the test has closed the socket.
        }
    })
    { IsBackground = true }.Start();

    private static bool MayShare(Page page, Visit author, Visit reader)
    {
        var control = Controls[page.Control];
        var vary = Varies[page.Vary];
        string[] logins = [author.Login, reader.Login];
        if (vary == "*" || control.Split(", ").Intersect(["private", "no-store", "set-cookie"]).Any() || author.Varied != reader.Varied)
            return false;
        var isOwn = author.Login == reader.Login && (author.Login, vary) is ("cookie", "Cookie") or ("bearer", "Authorization, X-User");
        if (!isOwn && author.Login != "none")
            return control is "public, max-age=600" or "s-maxage=600";
        if (!isOwn && reader.Login is not ("none" or "cookie"))
            return control.Split(", ")[0] is "public" or "s-maxage=600";
        return !logins.Contains("cookie") || control.Split(", ").Intersect(["public", "max-age=600", "s-maxage=600"]).Any();
    }

    /// <summary>Returns the values of the varied headers.</summary>
    private static string Select(Page page, Func<string, string?> header) =>
        string.Join('+', Varies[page.Vary].Split(", ").Where(name => name.Length > 1).Select(header));

    private async Task BrowseAsync(User user, Random random)
    {
        using var certificate = user.Login == "certificate" ? Issue(user.Name) : null;
        using var client = new HttpClient(new SocketsHttpHandler
        {
            UseCookies = false,
            UseProxy = false,
            ConnectCallback = (_, _) => ValueTask.FromResult<Stream>(new NetworkStream(_proxy.Connect(), ownsSocket: true)),
            SslOptions = new SslClientAuthenticationOptions
            {
                ClientCertificates = certificate is null ? null : [certificate],
                CertificateChainPolicy = new X509ChainPolicy
                {
                    TrustMode = X509ChainTrustMode.CustomRootTrust,
                    RevocationMode = X509RevocationMode.NoCheck,
                    CustomTrustStore = { _authority.RootCertificate },
                },
            },
        });
        for (var round = 0; round < Controls.Length * Varies.Length; round++)
        {
            // All users visit the same page at about the same time, so that they also wait for each other.
            var page = new Page(round % Controls.Length, round / Controls.Length);
            var visits = Enumerable.Range(0, 3).Select(i => VisitAsync(client, user, page, $"{user.Name}.{round}.{i}", random.Next(16)));
            await Task.WhenAll(visits);
        }
    }

    private X509Certificate2 Issue(string name)
    {
        lock (_authority)
        {
            var issued = _authority.Issue(name);
            return X509Certificate2.CreateFromPemFile(issued.Certificate, issued.Key);
        }
    }

    private static async Task VisitAsync(HttpClient client, User user, Page page, string id, int choices)
    {
        var headers = user.CreateHeaders();
        headers["Accept-Language"] = (choices & 1) == 0 ? "en" : "de";
        headers["X-Visit"] = $"{id} {user.Login}";
        var isIntruder = user.Login is "basic" or "forward" && choices >= 14;
        if (isIntruder && !headers.Remove("Authorization"))
            headers["X-Token"] = "wrong";
        var path = $"/{(char)('a' + page.Control)}{(char)('a' + page.Vary)}";
        using var request = new HttpRequestMessage(HttpMethod.Get, $"https://localhost{path}")
        {
            Version = (choices & 2) == 0 ? HttpVersion.Version11 : HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };
        foreach (var (name, value) in headers)
            request.Headers.TryAddWithoutValidation(name, value);

        using var response = await client.SendAsync(request);

        Assert.Equal(isIntruder, response.StatusCode == HttpStatusCode.Unauthorized);
        if (response.Headers.TryGetValues("Set-Cookie", out var cookies))
            Assert.Equal($"visit={id}", cookies.Single());
        if (isIntruder || response.StatusCode == HttpStatusCode.ServiceUnavailable)
            return;
        if (user.Login == "basic")
            headers.Remove("Authorization");
        if (user.Login == "forward")
            headers["X-User"] = user.Name;
        var reader = new Visit(id, user.Login, Select(page, headers.GetValueOrDefault));
        var parts = (await response.Content.ReadAsStringAsync()).Split(' ', 4);
        var author = new Visit(parts[1], parts[2], parts[3]);
        Assert.Equal(path, parts[0]);
        Assert.True(author == reader || MayShare(page, author, reader), $"{reader} got the response to {author} for {page}");
    }

    private void Serve(Socket connection)
    {
        using (connection)
        {
            while (Message.TryRead(connection) is { } request)
                connection.SendText(Respond(request));
        }
    }

    private string Respond(Message request)
    {
        var path = request.Head.Split(' ')[1];
        if (path == "/verify")
            return Response($"X-User: {request["X-Token"]}|{Fresh}", "", request["X-Token"] == "wrong" ? 401 : 200);
        var page = new Page(path[1] - 'a', path[2] - 'a');
        var turn = Interlocked.Increment(ref _served);
        if (turn % 11 == 0)
            return Response("", "failed", 503);
        // The same tag for everybody, and a confirmation without a look at the user: the cache must not rely on the server here.
        var headers = $"ETag: \"1\"|Cache-Control: {Controls[page.Control]}|Vary: {Varies[page.Vary]}";
        if (Controls[page.Control].EndsWith("set-cookie", StringComparison.Ordinal))
            headers += $"|Set-Cookie: visit={request["X-Visit"]!.Split(' ')[0]}";
        var isConfirmed = request["If-None-Match"] is not null && turn % 2 == 0;
        return Response(headers, $"{path} {request["X-Visit"]} {Select(page, name => request[name])}", isConfirmed ? 304 : 200);
    }

    private sealed record Page(int Control, int Vary);

    private sealed record Visit(string Id, string Login, string Varied);

    private sealed record User(string Login, int Number)
    {
        public string Name => $"{Login}{Number}";

        public Dictionary<string, string> CreateHeaders() => Login switch
        {
            "cookie" => new() { ["Cookie"] = $"user={Name}" },
            "bearer" => new() { ["Authorization"] = $"Bearer {Name}" },
            "basic" => new()
            {
                ["X-Basic"] = "1",
                ["Authorization"] = $"Basic {Convert.ToBase64String(Encoding.ASCII.GetBytes($"{Name}:secret"))}",
            },
            "forward" => new() { ["X-Token"] = Name },
            _ => [],
        };
    }
}
