namespace HaActors.Lab.Tests.Import.Samples;

/// <summary>A small section that uses one sample expression in a condition, a header, a route, a rate limit or a stick table.</summary>
/// <param name="Carrier">The part of the request that the sample reads.</param>
/// <param name="HasTable">True if a response depends on the earlier requests.</param>
internal sealed record SampleSetup(int Number, string Carrier, string[] Lines, bool HasTable) : IGeneratedSetup
{
    /// <summary>The ports of the two servers, which respond with their name and the header X-Value.</summary>
    public const int FirstServer = 7001, SecondServer = 7002;

    private static readonly (string Carrier, string[] Fetches)[] Fetches =
    [
        ("X-K", ["req.hdr(X-K)", "req.hdr(X-K,1)", "req.hdr(X-K,-1)", "req.fhdr(X-K)", "req.fhdr(X-K,-1)", "req.hdr_ip(X-K)"]),
        ("X-K", ["req.hdr_val(X-K)", "req.hdr_cnt(X-K)", "req.fhdr_cnt(X-K)", "var(txn.k)", "hdr(X-K)"]),
        ("X-Forwarded-For", ["req.hdr(X-Forwarded-For)", "req.fhdr(X-Forwarded-For)", "req.hdr_ip(X-Forwarded-For)"]),
        ("X-Forwarded-For", ["hdr(X-Forwarded-For,1)", "hdr(X-Forwarded-For,-1)"]),
        ("X-Forwarded-For", ["hdr_ip(X-Forwarded-For,1)", "hdr_ip(X-Forwarded-For,-1)"]),
        ("User-Agent", ["req.hdr(User-Agent)", "req.fhdr(User-Agent)"]),
        ("Host", ["req.hdr(host)", "base", "base32"]),
        ("Cookie", ["req.cook(k)", "req.cook(k)", "req.cook_cnt(k)"]),
        ("query", ["url_param(k)", "url_param(k)", "query", "url", "pathq", "url32+src"]),
        ("path", ["path", "path", "base", "base32+src", "src"]),
    ];

    private static readonly string[] Converters =
    [
        "lower", "upper", "url_dec", "url_dec(1)", "field(1,:)", "field(2,.)", "field(-1,/)", "word(2,.)", "host_only", "regsub(^a,b)",
        "regsub([0-9]+,n,g)", "ipmask(24)", "ipmask(24,48)", "iif(one,two)", "map(MAP)", "map(MAP,two)", "map_beg(MAP)", "map_end(MAP,two)",
        "map_reg(EXPRESSIONS)", "map_reg(EXPRESSIONS,two)", "map_ip(NETWORKS)", "map_ip(NETWORKS,two)",
    ];

    // Each method with its patterns.
    private static readonly string[] Matches =
    [
        "str abc /abc 192.0.2.7 one two", "str a.test/abc abc/", "beg ab /ab k=ab 192", "end bc .7", "sub b. 0.2 BC", "dir abc", "dom abc",
        "reg ^/?a.c$", "reg [0-9]$", "len 3", "len 0", "len 10:", "found", "bool", "int 7", "int gt 1", "int 0:1", "int le 0",
        "ip 192.0.2.0/24 2001:db8::/32", "ip 192.0.2.7 2001:db8::7", "ip 192.0.2.0 127.0.0.0", "str gt 1",
    ];

    private static readonly string[] TableTypes = ["ip", "ipv6", "string", "string len 64", "binary len 64", "integer"];

    public static int PerSeed => 100;

    public int Port => 10_000 + Number;

    /// <param name="write">Writes a file, and returns its path.</param>
    public static SampleSetup Draw(int number, Random random, Func<string, string, string> write)
    {
        var (carrier, fetches) = Pick(Fetches);
        var converters = random.GetItems(Converters, Pick([0, 0, 0, 1, 1, 2]));
        var map = write("keys.map", "abc one\n/abc one\n192.0.2.7 one\nab two\n7 two\n");
        var sample = string.Join(',', [Pick(fetches), .. converters]).Replace("MAP", map)
            .Replace("EXPRESSIONS", write("expressions.map", "^/?a.c$ one\n[[:digit:]]$ two\nb one\n^$ one\n"))
            .Replace("NETWORKS", write("networks.map", "192.0.2.0/24 two\n192.0.2.7 one\n2001:db8::/32 one\n127.0.0.0/255.0.0.0 one\n"));
        var table = $"stick-table type {Pick(TableTypes)} size 1k expire 1h";
        var track = $"http-request track-sc0 {sample}";
        var limit = "http-request deny deny_status 429 if { sc_http_req_rate(0) gt 1 }";
        string[] lines = random.Next(10) switch
        {
            0 or 1 => [$"http-request deny if {DrawCondition()}"],
            2 or 3 => [$"http-request set-header X-Value yes if {DrawCondition()}"],
            4 => [$"http-request set-header X-Value <%[{sample}]>"],
            5 => [$"use_backend %[{sample}]"],
            6 => [$"{table} store http_req_rate(1h)", track, limit],
            7 => [$"{table} store http_req_rate(1h)", track, "http-request track-sc0 req.fhdr(X-Other)", limit],
            _ => ["balance roundrobin", table, $"stick on {sample}", Server("a", FirstServer), Server("b", SecondServer)],
        };
        var stored = Pick(["req.fhdr(X-K)", "req.hdr(X-K)", "req.hdr(X-K,1)"]);
        string[] before = sample.StartsWith("var", StringComparison.Ordinal) ? [$"http-request set-var(txn.k) {stored}"] : [];
        return new SampleSetup(number, carrier, [.. before, .. lines], lines.Any(line => line.StartsWith(table, StringComparison.Ordinal)));

        T Pick<T>(T[] items) => items[random.Next(items.Length)];

        string DrawCondition()
        {
            var words = Pick(Matches).Split(' ');
            var isInFile = words.Length > 1 && words[0] is not ("int" or "len") && random.Next(3) == 0;
            var patterns = isInFile ? $"-f {write($"{number}.lst", string.Join('\n', words[1..]) + "\n")}" : string.Join(' ', words[1..]);
            return $"{{ {sample} {Pick(["", "", "-i "])}-m {words[0]} {patterns} }}";
        }
    }

    public static string Server(string name, int port) => $"server {name} 127.0.0.1:{port}";

    public string[] Format(string address) => Lines.Contains("balance roundrobin")
        ? [$"listen s{Number}", $"bind {address}:{Port}", .. Lines]
        : [$"frontend s{Number}", $"bind {address}:{Port}", .. Lines, "default_backend app"];

    public override string ToString() => string.Join(" | ", Lines);
}
