using System.Net;
using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Native.Network;
using HaActors.Net.Traffic.Limits;
using HaActors.Net.Wire.FastCgi;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Cache;
using HaActors.Proxy.Content;
using HaActors.Proxy.Frontends;
using HaActors.Proxy.Scheduling;

namespace HaActors.Bench.Fuzz;

/// <summary>Fuzz targets for the header values that the proxy interprets, and for the heads of CGI scripts.</summary>
internal sealed class HeaderParsers
{
    private const int MaxLength = 512;
    private const string CommonTokens = " |\t|,|;|=|\"|\\|-|0|9223372036854775807|18446744073709551616|999999999999999999";

    private readonly RequestHead _request = new();
    private readonly ResponseHead _response = new();
    private readonly HttpPoolSettings _backend = new();
    private readonly ClientGuard _guard = new();

    private HeaderParsers() => _guard.ApplyLists(_guard.Lists with { TrustedProxies = [IPNetwork.Parse("10.0.0.0/8")] });

    public static IEnumerable<FuzzTarget> All => new HeaderParsers().ListTargets();

    private FuzzTarget[] ListTargets() =>
    [
        CreateTarget("priority", FuzzPriority, "u=|i|?0|?1|(|)|:|*|1.5", "u=1, i", "a=(1 \"b\";c=:YQ==:);d, i=?0, u=7"),
        CreateTarget("range", FuzzRange, "bytes=|99|100", "bytes=0-49", "bytes=-5", "bytes=7-", "bytes=1-2,5-9"),
        CreateTarget("cookie", FuzzCookie, "id|id=|ha-0123abcd=|\r\nCookie: ", "a=b; id=s1; c=\"d\"", "ha-0123abcd=1;;x"),
        CreateTarget(
            "cache-control", FuzzCacheControl, "max-age=|s-maxage=|no-cache|private",
            "public, max-age=60, s-maxage=\"5\"", "private=\"a,b\", stale-if-error=1, stale-while-revalidate=2"),
        CreateTarget(
            "forwarded-for", FuzzForwardedFor, "[|]|:|::|.|%|::ffff:|10.0.0.2|256|\r\nX-Forwarded-For: |\r\nX-Forwarded-Proto: https",
            "192.0.2.1:4711, 10.0.0.2", "[2001:db8::1]:80", "1:2:3:4:5:6:1.2.3.4"),
        CreateTarget(
            "cgi-head", FuzzCgiHead, "\n|\r|\r\n|Status:|204|101|Content-Length: 3\n|Transfer-Encoding: chunked\n",
            "Status: 404 Not Found\r\nContent-Type: text/html\r\n\r\nabc", "Location: /a\n\n"),
    ];

    private static FuzzTarget CreateTarget(string name, FuzzTarget.Parser parse, string tokens, params string[] samples) =>
        new(name, Encode(samples), Encode($"{tokens}|{CommonTokens}".Split('|')), parse) { MaxLength = MaxLength };

    private static byte[][] Encode(string[] texts) => [.. texts.Select(Encoding.Latin1.GetBytes)];

    private static long FuzzPriority(Span<byte> value)
    {
        if (PriorityField.Parse(value) is not { } priority)
            return -1;
        Invariant.Require(priority.Urgency <= Priority.MaxUrgency);
        return (value.Length * 100) + (priority.Urgency * 2) + (priority.IsIncremental ? 1 : 0);
    }

    private static long FuzzRange(Span<byte> value)
    {
        const long length = 100;
        var conditions = new RequestConditions(isHead: false);
        conditions.Add("Range"u8, value);
        if (conditions.SelectRange([], length) is not var (start, end))
            return -1;
        Invariant.Require(start >= 0 && start <= end && end <= length);
        return (start * 1000) + end;
    }

    private static long FuzzCacheControl(Span<byte> value)
    {
        var directives = default(CacheDirectives);
        directives.Add(value);
        long?[] times = [directives.MaxAge, directives.SharedMaxAge, directives.StaleIfError, directives.StaleWhileRevalidate];
        Invariant.Require(times.All(time => time is null or (>= 0 and <= 1000L << 31)));
        return (times.Sum(time => long.Log2(time ?? 0)) * 4) + (directives.IsIrregular ? 1 : 0) + (directives.Private ? 2 : 0);
    }

    private long FuzzCookie(Span<byte> value)
    {
        if (ParseRequest("Cookie"u8, value) is not { } bytes)
            return -1;
        Cookies.TryFind(bytes, _request, "id"u8, out var found);
        Invariant.Require(!found.ContainsAny(";\r\n"u8));
        var path = Math.Min(found.Length, 9);
        for (ReadOnlySpan<byte> rest = value; Cookies.TryReadNext(ref rest, out var pair);)
            path += Credentials.IsIgnoredCookie(_backend, pair) ? 10_000 : 10;
        return path;
    }

    /// <summary>Nothing that a client writes may replace the address that the trusted proxy appends.</summary>
    private long FuzzForwardedFor(Span<byte> value)
    {
        if (ReadVisitor(value) is not { Address: var address })
            return -1;
        if (!value.Contains((byte)'\n') && ReadVisitor([.. value, .. ", 192.0.2.9"u8]) is { Address: var appended })
            Invariant.Require(appended.AddressBytes is [192, 0, 2, 9]);
        return (address.AddressBytes.Length * 100_000) + (address.AddressBytes.Count((byte)0) * 1000) + address.AddressBytes[0];
    }

    private Visitor? ReadVisitor(ReadOnlySpan<byte> value) => ParseRequest("X-Forwarded-For"u8, value) is { } bytes
        ? Visitor.Read(_guard, new SocketName([10, 0, 0, 1], 1), isTls: false, _request, bytes)
        : null;

    private byte[]? ParseRequest(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value)
    {
        byte[] bytes = [.. "GET / HTTP/1.1\r\nHost: a\r\n"u8, .. name, .. ": "u8, .. value, .. "\r\n\r\n"u8];
        return _request.Parse(bytes) == HeadError.None ? bytes : null;
    }

    /// <summary>The HTTP form must fit into the promised space, and be either invalid or exactly one final head.</summary>
    private long FuzzCgiHead(Span<byte> output)
    {
        var head = new CgiHead(output);
        if (!head.IsFinal)
            return -1;
        var writer = new HeadWriter(new byte[head.Length + CgiHead.MaxGrowth]);
        head.WriteHttp(ref writer, output.Length % 2 == 0 ? int.MaxValue : null);
        Invariant.Require(!writer.Overflowed);
        var error = _response.Parse(writer.WrittenFrom(0), isHeadResponse: false);
        if (error != HeadError.None)
            return (int)error;
        Invariant.Require(_response.Length == writer.Length && _response.Status >= 200);
        return (_response.Status / 100 * 10_000) + ((int)_response.Body * 1000) + _response.Fields.Length;
    }
}
