namespace HaActors.Bench.Proxy;

/// <summary>One run of one scenario.</summary>
/// <param name="Cost">The CPU time in µs per request, or per MB for <see cref="Service.Bulk"/>.</param>
/// <param name="Rate">Requests or MB per second.</param>
/// <param name="Latencies">The 50th, 99th and 99.9th percentiles in µs; empty unless the rate was fixed.</param>
internal sealed record RunResult(double Cost, double Rate, double[] Latencies);

/// <summary>A workload that all contenders run.</summary>
internal sealed record Scenario(string Name, Service Service, string Path = "/100")
{
    /// <summary>All scenarios, in the order in which the report lists them.</summary>
    public static IReadOnlyList<Scenario> All { get; } =
    [
        new("tcp keep-alive", Service.Tcp) { HasRelay = true, HasFixedRate = true },
        new("tcp new connection", Service.Tcp) { Reconnects = true, HasRelay = true },
        new("tcp bulk, per MB", Service.Bulk),
        new("http 100 B", Service.Http) { HasRelay = true, HasFixedRate = true },
        new("http 10 kB", Service.Http, "/10k") { HasRelay = true },
        new("http 100 kB", Service.Http, "/100k") { IsOptional = true },
        new("http 1 MB", Service.Http, "/1m"),
        new("http client close", Service.Http) { Reconnects = true },
        new("http both close", Service.HttpClose) { Reconnects = true, IsOptional = true },
        new("http server close", Service.HttpClose) { IsOptional = true },
        new("h2 1 stream", Service.Http2) { Streams = 1, IsOptional = true },
        new("h2 10 streams", Service.Http2) { Streams = 10 },
        new("h2 100 streams", Service.Http2) { Streams = 100, IsOptional = true },
        new("tls 100 B", Service.Https) { HasFixedRate = true },
        new("tls 1 MB", Service.Https, "/1m") { HasFixedRate = true },
        new("tls full handshake", Service.Https) { Reconnects = true, HasFixedRate = true },
        new("tls resumed", Service.Https) { Reconnects = true, Resumes = true },
        new("site", Service.Site, "/10k") { Streams = 4, HasFixedRate = true },
        new("2 cores: tcp keep-alive", Service.Tcp) { Cores = 2, IsOptional = true },
        new("2 cores: http 100 B", Service.Http) { Cores = 2, IsOptional = true },
        new("2 cores: http client close", Service.Http) { Reconnects = true, Cores = 2, IsOptional = true },
    ];

    /// <summary>True if the client opens a new connection for each request.</summary>
    public bool Reconnects { get; init; }

    /// <summary>True if new connections resume a TLS session.</summary>
    public bool Resumes { get; init; }

    /// <summary>The concurrent HTTP/2 requests per connection at saturation; 0 for HTTP/1.1.</summary>
    public int Streams { get; init; }

    public bool HasRelay { get; init; }

    /// <summary>True if the scenario is also measured at partial load.</summary>
    public bool HasFixedRate { get; init; }

    /// <summary>True if the scenario runs only when it is selected by name on the command line.</summary>
    public bool IsOptional { get; init; }

    /// <summary>The CPUs that each contender may use.</summary>
    public int Cores { get; init; } = 1;

    public bool UsesTls => Service is Service.Https or Service.Site;

    /// <summary>
    /// The design target: the highest allowed ratio of HaActors' CPU time to that of HAProxy or nginx, whichever uses less.
    /// </summary>
    public double Target => Reconnects || Service == Service.HttpClose ? 1.0 : 0.85;

    /// <summary>
    /// The request headers besides Host: typical browser headers for the "site" scenario, and none for the other scenarios.
    /// </summary>
    public string[] Headers => Service != Service.Site
        ? []
        :
        [
            "user-agent: Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/140.0.0.0 Safari/537.36",
            "accept: text/html,application/xhtml+xml,application/xml;q=0.9,image/avif,image/webp,image/apng,*/*;q=0.8",
            "accept-encoding: gzip, deflate, br, zstd",
            "accept-language: en-US,en;q=0.9",
            "referer: https://bench.test/products/list?page=2",
            "sec-ch-ua: \"Chromium\";v=\"140\", \"Not=A?Brand\";v=\"24\"",
            "sec-ch-ua-mobile: ?0",
            "sec-ch-ua-platform: \"Linux\"",
            "sec-fetch-dest: document",
            "sec-fetch-mode: navigate",
            "sec-fetch-site: same-origin",
            $"cookie: server=s1; theme=dark; session={new string('a', 160)}",
        ];
}
