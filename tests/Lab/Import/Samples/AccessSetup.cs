namespace HaActors.Lab.Tests.Import.Samples;

/// <summary>A frontend with one kind of guard: of a PROXY port, by a user list, of its statistics, or by host.</summary>
/// <param name="Lines">They may end with a user list.</param>
/// <param name="Requests">What the kind of guard can tell apart.</param>
internal sealed record AccessSetup(int Number, bool AcceptsProxy, string[] Lines, AccessRequest[] Requests) : IGeneratedSetup
{
    private const string Balancer = "127.0.0.50", UntrustedPeer = "127.0.0.51", Client = "192.0.2.7";

    private static readonly string[] Addresses = [Balancer, UntrustedPeer, Client];
    private static readonly string?[] Logins = [null, "ann:new", "ann:old", "bob:new", "bob:old", "ANN:new"];

    public static int PerSeed => 30;

    public int Port => 10_000 + Number;

    /// <param name="write">Writes a file, and returns its path.</param>
    public static AccessSetup Draw(int number, Random random, Func<string, string, string> write)
    {
        return (number % 4) switch
        {
            0 => new(number, AcceptsProxy: true, DrawPeerRules(), [.. from peer in Addresses[..2]
                                                                      from claimed in Addresses
                                                                      select new AccessRequest { Peer = peer, Claimed = claimed }]),
            1 => new(number, AcceptsProxy: false, DrawUsers(), [.. Logins.Select(login => new AccessRequest { Login = login })]),
            2 => new(number, AcceptsProxy: false, DrawStatistics(), [.. ListStatisticsRequests()]),
            _ => new(number, AcceptsProxy: false, DrawHostRule(), [.. ListHostRequests()]),
        };

        T Pick<T>(params T[] items) => items[random.Next(items.Length)];

        string[] DrawPeerRules()
        {
            var rule = $"tcp-request {Pick("connection", "connection", "connection", "session", "content")}";
            var first = $"{{ src {Pick(Balancer, Client, $"-f {write("peers.lst", $"{Balancer}\n")}")} }}";
            var second = $"{{ src {Pick(UntrustedPeer, Client)} }}";
            return Pick<string[]>(
                [$"{rule} reject unless {first}"],
                [$"{rule} reject if !{first} !{second}"],
                [$"{rule} accept if {first}", $"{rule} accept if {second}", $"{rule} reject"],
                [$"{rule} reject unless {first}", $"http-request deny if {second}"],
                [$"{rule} reject if {second}"]);
        }

        string[] DrawUsers() =>
        [
            $"http-request {Pick("auth", "deny")} unless {{ {Pick($"http_auth(u{number})", $"http_auth_group(u{number}) staff")} }}",
            $"userlist u{number}",
            "group guests",
            .. Pick<string[]>(["group staff"], ["group staff users ann"], ["group staff", "group staff users ann"]),
            $"user ann insecure-password new{Pick("", " groups staff", " groups guests")}",
            .. Enumerable.Range(0, 2).Select(_ => $"user {Pick("ann", "bob")} insecure-password {Pick("new", "old")} groups staff"),
        ];

        string[] DrawStatistics() =>
        [
            "stats uri /secret",
            .. Pick<string[]>([], ["stats auth ann:new"], [$"stats http-request deny unless {{ src {Balancer} }}"]),
            $"{Pick("http-response", "http-response", "http-after-response")} set-header {AccessRequest.Marker} *",
        ];

        string[] DrawHostRule() =>
        [
            $"http-request deny {Pick("if", "unless")} {{ hdr{Pick("", "_end", "_beg")}(host) -i {Pick("a.test", "a.test:80")} }}",
        ];
    }

    /// <summary>Each request is sent with HTTP/1.1 and with HTTP/2.</summary>
    public IEnumerable<AccessRequest> ListRequests() =>
        Requests.Concat(Requests.Where(request => !request.IsAbsolute).Select(request => request with { IsHttp2 = true }));

    public string[] Format(string address) =>
        [$"frontend s{Number}", $"bind {address}:{Port}{(AcceptsProxy ? " accept-proxy" : "")}", "default_backend app", .. Lines];

    public override string ToString() => string.Join(" | ", Lines);

    private static IEnumerable<AccessRequest> ListStatisticsRequests() =>
        from path in new[] { "/secret", "/secret;csv", "/server.json" }
        from request in new AccessRequest[] { new() { Peer = Balancer, Login = "ann:new" }, new() { Peer = UntrustedPeer } }
        select request with { Path = path };

    private static IEnumerable<AccessRequest> ListHostRequests() =>
        from host in new[] { "a.test", "A.test:80", "a.test:443", "a.test:8080", "b.test:80" }
        from isAbsolute in new[] { false, true }
        select new AccessRequest { Host = host, IsAbsolute = isAbsolute };
}
