using System.Text;
using HaActors.Net.Folders;
using HaActors.Net.Traffic;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Content;
using HaActors.Proxy.Core;
using HaActors.Proxy.Folders;
using HaActors.Proxy.Pipeline;

namespace HaActors.Proxy.Listings;

/// <summary>Responds with the listing of a folder whose guards the request has passed. Used only on the loop's thread.</summary>
internal sealed class ListingResponder(EventLoop loop, EntryTest isRefused)
{
    // The wait's own timer resumes the request first.
    private static readonly TimeSpan Timeout = 2 * ListingWait.Timeout;

    private readonly ContentResponder _content = new(loop);
    private readonly FileResponder _files = new(loop);
    private readonly ListingChecks _checks = new(loop);

    private ListingStore Store => loop.Layers.Get<ListingStore>();

    /// <param name="folder">A result with <see cref="FileMatch.Listing"/>.</param>
    public StageResult Begin(RequestContext request, StaticFile folder)
    {
        if (IsTurnedOff(request))
            return _files.SendErrorPage(request, 404);
        if (request.Head.Path(request.Bytes) is not [.., (byte)'/'])
            return FileResponder.RedirectToFolder(request);
        var url = Encoding.Latin1.GetString(request.View().NormalizedPath);
        var own = Encoding.Latin1.GetString([.. request.BackendRules!.StrippedPrefix ?? [], .. folder.OwnPath!]);
        var key = new ListingKey(request.Site?.Settings, folder.Lookup.Folder, folder.Lookup.Relative!, url, own)
        {
            Rules = (request.Http.WrittenRules, request.BackendRules.WrittenRules),
        };
        return Find(request, key);
    }

    public StageResult Complete(RequestContext request, ListingWait wait)
    {
        request.ContentSource = null;
        return Check(request, wait.Key, wait.Result);
    }

    public StageResult Complete(RequestContext request, ListingCheck check)
    {
        request.ContentSource = null;
        return check.Selection is { } selection
            ? Find(request, check.Key with { Selection = selection })
            : Respond(request, check.Key, check.Listing);
    }

    /// <summary>True if a rewrite has led to a folder whose own entry has <c>listing = off</c>.</summary>
    private static bool IsTurnedOff(RequestContext request) =>
        request.Paths.Additions.Find(entry => entry.Settings.Keys.Any(key => key is "listing" or "backend.listing")) is { } entry
        && !request.Paths.Entries.Contains(entry) && entry.Backend.Http?.Folder is not { HasListings: true };

    private static Refusal DescribeFailure(ListingKey key) => new(
        RefusalKind.Listing,
        $"The folder {Path.Join(key.Folder.Root, key.Relative)} hangs or cannot be read, or too many other listings wait. "
        + "Check its disk or mount. The status names the folders that hang.");

    private StageResult Find(RequestContext request, ListingKey key)
    {
        var wait = new ListingWait(loop, request, Store, key);
        if (wait.Begin() is { } listing)
            return Check(request, key, listing);
        request.ContentSource = wait;
        return request.Suspend(wait, Timeout);
    }

    private StageResult Check(RequestContext request, ListingKey key, Listing listing)
    {
        if (listing.Guarded.Length == 0)
            return Respond(request, key, listing);
        request.IsPrivate = true;
        var check = new ListingCheck(request, isRefused, key, listing);
        if (check.TakeTurn())
            return Complete(request, check);
        _checks.Add(check);
        request.ContentSource = check;
        return request.Suspend(check, Timeout);
    }

    private StageResult Respond(RequestContext request, ListingKey key, Listing listing)
    {
        if (listing.Page is not { } page)
        {
            if (listing.Found.Reason is { } reason)
                request.Refusal = new Refusal(listing.Found.IsOutside ? RefusalKind.Link : RefusalKind.File, reason);
            else if (listing.Found.Match == FileMatch.Unreadable)
                request.Refusal = DescribeFailure(key);
            return listing.Found.Match switch
            {
                FileMatch.None => _files.SendErrorPage(request, 404),
                FileMatch.Forbidden => _files.SendErrorPage(request, 403),
                _ => FileResponder.Fail(request),
            };
        }

        // Without validators and ranges, no client keeps an outdated page or joins two versions.
        var conditions = new RequestConditions(request.Head.Method == RequestMethod.Head);
        var head = "HTTP/1.1 200 OK\r\nContent-Type: text/html; charset=utf-8\r\n"u8;
        var writer = new HeadWriter(loop.Memory.HeadBuffer);
        var part = ContentResponder.WriteHead(ref writer, conditions, head, page.Length, needsExactDate: true);
        writer.Add("\r\n"u8);
        return _content.Respond(request, writer.Written, page, part);
    }
}
