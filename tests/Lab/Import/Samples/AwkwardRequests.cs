namespace HaActors.Lab.Tests.Import.Samples;

/// <summary>Requests with missing, empty, repeated and long values, lists, ports, IPv6 addresses and encodings.</summary>
internal static class AwkwardRequests
{
    private static readonly string Long = string.Concat(Enumerable.Repeat("long", 20));

    private static readonly string[] Values =
    [
        "", "abc", "ABC", "abcd", "ab.abc.7", "ab..c", "abc:80", "x/abc/y", "one", "two", "a b", "a+b", "%61bc", "%zz", "%0abc", "\"abc\"",
        "\u00c3\u00a4bc", "abc, x", "x, abc", "x,abc,", "\"x, abc\"", "x;abc", "k=abc", "0", "1", "7", "007", "7x", "-7", "1, 7",
        "4294967296", "192.0.2.7", "192.0.2.7:50001", "192.0.2.7:50002", "192.0.2.8:x", "192.0.2.9x", "192.0.2.07", "192.0.2.256",
        "192.0.2", "192.0.2.7.1",
        "192.0.3.7", "192.0.2.10, 198.51.100.1", "192.0.2.10, 198.51.100.2", "198.51.100.3,192.0.2.7", "192.0.2.11, unknown",
        "2001:db8::7", "2001:DB8:0:0::7", "2001:db8::8", "[2001:db8::7]:443", "2001:db8::9, 2001:db8::a", "::ffff:192.0.2.7",
        $"{Long}1", $"{Long}2", string.Concat(Enumerable.Repeat(Long, 40)),
    ];

    private static readonly (string First, string Second)[] Repetitions =
        [("abc", "x"), ("x", "abc"), ("abc", ""), ("192.0.2.7", "192.0.3.1"), ("192.0.3.2", "192.0.2.7"), ("7", "0")];

    /// <summary>Returns each request as its target and its headers, separated by line feeds.</summary>
    /// <param name="carrier">The name of a header, <c>query</c> or <c>path</c>.</param>
    public static IEnumerable<string> For(string carrier) => carrier switch
    {
        "path" => [.. Values.Select(value => $"/{Escape(value)}"), "/abc?x", "/abc/", "//abc", "/x/../abc"],
        "query" =>
        [
            "/", "/?", "/?k", "/?K=abc", "/?x=1;k=abc", "/?xk=abc", "/abc?k&k=abc", .. Values.Select(value => $"/?k={Escape(value)}"),
            .. Repetitions.Select(pair => $"/?k={pair.First}&k={pair.Second}"),
        ],
        "Cookie" =>
        [
            "/", "/\nCookie: k", "/\nCookie: K=abc", "/\nCookie: k = abc", "/\nCookie: x=1, k=abc", "/\nCookie: k=; x=1",
            .. Values.Select(value => $"/\nCookie: k={value}"),
            .. Repetitions.Select(pair => $"/\nCookie: k={pair.First}; k={pair.Second}"),
            .. Repetitions.Select(pair => $"/\nCookie: k={pair.First}\nCookie: k={pair.Second}"),
        ],
        "Host" => Values.Select(value => $"/\nHost: {value}"),
        _ =>
        [
            "/", .. Values.Select(value => $"/\n{carrier}: {value}"),
            .. Repetitions.Select(pair => $"/\n{carrier}: {pair.First}\n{carrier}: {pair.Second}"),
        ],
    };

    private static string Escape(string value) =>
        string.Concat(value.Select(character => character is ' ' or '"' or > '~' ? $"%{(int)character:X2}" : $"{character}"));
}
