using System.Text;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Proxy.Cache;

/// <summary>The Cache-Status header lines (RFC 9211).</summary>
internal static class CacheStatusHeader
{
    // By result and reason.
    private static readonly byte[][][] Lines =
    [
        .. Enum.GetValues<CacheResult>().Select(result => Enum.GetValues<NotStoredReason>()
            .Select(reason => Encoding.ASCII.GetBytes($"Cache-Status: HaActors; {Describe(result, reason)}\r\n")).ToArray()),
    ];

    public static ReadOnlySpan<byte> Get(CacheResult result, NotStoredReason reason) => Lines[(int)result][(int)reason];

    private static string Describe(CacheResult result, NotStoredReason reason)
    {
        var storage = reason == NotStoredReason.None ? "stored" : $"detail={reason.GetName()}";
        return result switch
        {
            CacheResult.Hit => "hit",
            CacheResult.Miss => $"fwd=miss; {storage}",
            CacheResult.Expired => $"fwd=stale; {storage}",
            CacheResult.Revalidated => $"fwd=stale; fwd-status=304; {storage}",
            CacheResult.Bypass when reason is NotStoredReason.Private or NotStoredReason.NoStore => $"fwd=bypass; {storage}",
            CacheResult.Bypass => reason == NotStoredReason.Method ? "fwd=method" : "fwd=request",
            _ => $"hit; detail={result.GetName()}",
        };
    }
}
