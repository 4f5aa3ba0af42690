using System.Globalization;
using System.Net.Http.Headers;
using System.Text;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Pipeline;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Folders;

/// <summary>A copy of the parts of a request that select a file and its range, for use on a disk thread.</summary>
internal sealed class FileRequest
{
    private readonly string? _ifMatch, _ifNoneMatch, _ifModifiedSince, _ifUnmodifiedSince, _ifRange, _range;

    public FileRequest(RequestContext request)
    {
        var view = request.View(request.Changes);
        Path = Encoding.UTF8.GetString(view.RawPath);
        ClientPath = Encoding.UTF8.GetString(request.Head.Path(request.Bytes));
        ClientQuery = Encoding.UTF8.GetString(request.Head.Query(request.Bytes));
        IsHead = request.Head.Method == RequestMethod.Head;
        _ifMatch = Read(view, "if-match"u8);
        _ifNoneMatch = Read(view, "if-none-match"u8);
        _ifModifiedSince = Read(view, "if-modified-since"u8);
        _ifUnmodifiedSince = Read(view, "if-unmodified-since"u8);
        _ifRange = Read(view, "if-range"u8);
        _range = Read(view, "range"u8);
    }

    /// <summary>After all rules, and not decoded.</summary>
    public string Path { get; }

    public string ClientPath { get; }

    public string ClientQuery { get; }

    public bool IsHead { get; }

    /// <summary>Returns 304 or 412, or null to send the file (RFC 9110 section 13.2.2).</summary>
    public int? EvaluatePreconditions(string tag, DateTimeOffset modified)
    {
        if (_ifMatch is null ? ParseDate(_ifUnmodifiedSince) < modified : !HasTag(_ifMatch, tag))
            return 412;
        // The date must be equal, because a rollback brings back an older file.
        var isCurrent = _ifNoneMatch is null ? ParseDate(_ifModifiedSince) == modified : HasTag(_ifNoneMatch.Replace("W/", ""), tag);
        return isCurrent ? 304 : null;
    }

    /// <summary>Returns null to send the whole file, also for several ranges. A range without bytes cannot be satisfied.</summary>
    public (long Start, long End)? SelectRange(string tag, DateTimeOffset modified, long length)
    {
        if (IsHead || length == 0 || (_ifRange is not null && _ifRange != tag && ParseDate(_ifRange) != modified))
            return null;
        if (!RangeHeaderValue.TryParse(_range, out var header) || header is not { Unit: "bytes", Ranges.Count: 1 })
            return null;
        var range = header.Ranges.Single();
        return range.From is { } from
            ? (from, Math.Min(range.To ?? length, length - 1) + 1)
            : (Math.Max(0, length - range.To!.Value), length);
    }

    private static bool HasTag(string list, string tag) => list == "*" || list.Split(',', StringSplitOptions.TrimEntries).Contains(tag);

    private static DateTimeOffset? ParseDate(string? text) =>
        DateTimeOffset.TryParseExact(text, "r", CultureInfo.InvariantCulture, DateTimeStyles.None, out var date) ? date : null;

    private static string? Read(scoped in MessageView view, ReadOnlySpan<byte> name)
    {
        var position = 0;
        return view.TryGetNextHeader(name, ref position, out var value) ? Encoding.Latin1.GetString(value) : null;
    }
}
