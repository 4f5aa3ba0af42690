using System.Buffers;

namespace HaActors.Proxy.Failures;

/// <summary>
/// Remembers which URLs have worked, to tell a failing application from a scanner or from one broken page. All loops share it without a
/// lock. It has a fixed size, and a lost entry or update misjudges only single requests.
/// </summary>
internal sealed class UrlHistory
{
    // The low bits of a hash select its slot, so an entry can use them as flags.
    private const int Worked = 1;
    private const int Failing = 2;
    private const int Flags = Worked | Failing;

    // A hexadecimal number or a UUID.
    private const int MinIdLength = 16;
    private static readonly SearchValues<byte> IdCharacters = SearchValues.Create("0123456789abcdefABCDEF-"u8);

    private readonly int[] _urls = new int[1 << 15];
    private readonly int[] _lastFailureOfBackend = new int[1 << 10];

    public PathHistory Paths { get; } = new();

    /// <param name="requestLine">With or without the HTTP version.</param>
    public static int Hash(bool isTls, ReadOnlySpan<byte> host, ReadOnlySpan<byte> requestLine)
    {
        var hash = new HashCode();
        hash.Add(isTls);
        hash.AddBytes(host);
        hash.AddBytes(requestLine.LastIndexOf(" HTTP/"u8) is > 0 and var version ? requestLine[..version] : requestLine);
        return hash.ToHashCode();
    }

    /// <summary>Like <see cref="Hash"/>, without the query and the ids: <c>/users/17</c> is the same path as <c>/users/18</c>.</summary>
    public static int HashPath(bool isTls, ReadOnlySpan<byte> host, int method, ReadOnlySpan<byte> path)
    {
        var hash = new HashCode();
        hash.Add((2 * method) + (isTls ? 1 : 0));
        hash.AddBytes(host);
        foreach (var range in path.Split((byte)'/'))
        {
            var segment = path[range];
            var isId = !segment.ContainsAnyExceptInRange((byte)'0', (byte)'9')
                || (segment.Length >= MinIdLength && !segment.ContainsAnyExcept(IdCharacters));
            hash.AddBytes(isId && !segment.IsEmpty ? "*"u8 : segment);
        }

        return hash.ToHashCode();
    }

    public bool HasWorked(int url) => (EntryOf(url) | Failing) == (url | Flags);

    public void OnSuccess(int url)
    {
        // Not writing an unchanged entry keeps its cache line shared between the loops.
        var entry = (url & ~Flags) | Worked;
        if (EntryOf(url) != entry)
            EntryOf(url) = entry;
    }

    /// <summary>Returns true if the URL has worked before, unless this only repeats the backend's previous such failure.</summary>
    public bool OnFailure(int url, string backend)
    {
        if (!HasWorked(url))
            return false;

        ref var previous = ref _lastFailureOfBackend[backend.GetHashCode() & (_lastFailureOfBackend.Length - 1)];
        var isRepeat = previous == url && (EntryOf(url) & Failing) != 0;
        previous = url;
        EntryOf(url) = url | Flags;
        return !isRepeat;
    }

    private ref int EntryOf(int url) => ref _urls[url & (_urls.Length - 1)];
}
