using System.Collections.Immutable;
using HaActors.Config.Values;
using HaActors.Import.Haproxy.Syntax;

namespace HaActors.Import.Haproxy.Acls;

/// <summary>
/// A <c>capture request header</c> line whose value a frontend's response rules read as <c>capture.req.hdr(INDEX)</c>, usually to return
/// the Origin header for CORS. The import keeps the value in a variable.
/// </summary>
internal sealed record CapturedHeader(int Index, Statement Line)
{
    public string Fetch => $"capture.req.hdr({Index})";

    public string Variable => $"capture.{Index}";

    public string Name => Line[3];

    /// <summary>Returns nothing if other kinds of captures could shift the indexes or overwrite the values.</summary>
    public static ImmutableArray<CapturedHeader> FindAll(HaproxySection frontend, IEnumerable<HaproxySection> backends)
    {
        if (!frontend.IsHttp || backends.Append(frontend).SelectMany(section => section.Lines).Any(CapturesSample))
            return [];
        var words = frontend.Lines.SelectMany(line => line.Keyword is "acl" or "http-response" ? line.Words : []);
        return
        [
            .. frontend.Lines.Where(line => line.Words is ["capture", "request", "header", ..])
                .Select((line, index) => new CapturedHeader(index, line))
                .Where(capture => capture.IsReadable && words.Any(word => word.Contains(capture.Fetch, StringComparison.Ordinal))),
        ];
    }

    // Rules that add forwarding headers run before the value is stored.
    private bool IsReadable => HttpNames.IsToken(Name) && !Name.Contains("forwarded", StringComparison.OrdinalIgnoreCase);

    private static bool CapturesSample(Statement line) =>
        line.Words is ["declare" or "http-request", "capture", ..] or ["tcp-request", _, "capture", ..]
        || line.Words.Any(word => word.Contains("capture-req(", StringComparison.Ordinal));
}
