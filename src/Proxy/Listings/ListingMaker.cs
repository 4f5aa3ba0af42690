using System.Text;
using HaActors.Net.Folders;
using HaActors.Proxy.Broker;
using HaActors.Proxy.Content;
using HaActors.Proxy.Frontends;
using Microsoft.Win32.SafeHandles;

namespace HaActors.Proxy.Listings;

/// <summary>The outcome of a listing.</summary>
/// <param name="Found">The failure if there is no page.</param>
/// <param name="Hash">Of the entries from which the page was written.</param>
/// <param name="StartedAt">The loop time at which reading the folder began.</param>
internal sealed record Listing(FoundFile Found, StoredBody? Page, byte[] Hash, long StartedAt)
{
    public static readonly Listing Unreadable = new(new FoundFile(FileMatch.Unreadable), null, [], 0);

    /// <summary>The entries on the page that only some clients may see.</summary>
    public GuardedEntry[] Guarded { get; init; } = [];
}

/// <summary>Reads a folder, and writes its page unless the entries are unchanged. May block. Thread-safe.</summary>
/// <param name="broker">Null to read folders directly.</param>
/// <param name="fits">False if the store cannot keep a page of its present length.</param>
internal sealed class ListingMaker(IMemoryRoom room, BrokerClient? broker, Func<ListingKey, StoredBody, bool> fits)
{
    // The bytes of about a thousand entries.
    private const int MaxSmallFolder = 64 * 1024;

    private static readonly FoundFile NoRoom = new(FileMatch.Unreadable)
    {
        Reason = "The pages of listings that clients are still receiving fill their share of the memory budget. "
            + "Raise ha.node.memory-budget-mb, or lower timeout-client.",
    };

    // Large pages are written in turn, because the store counts a page only once it is complete.
    private readonly Lock _largePage = new();

    /// <summary>Never throws. The caller must release the result's page.</summary>
    /// <param name="previous">The latest result with a page for this key, or null.</param>
    public Listing Make(ListingKey key, LoopSite? site, Listing? previous)
    {
        var startedAt = Environment.TickCount64;
        try
        {
            var found = Read(new FileLookup(key.Folder, key.Relative, IsFolder: true), out var hash);
            using var file = found.File;
            if (file is null)
                return new Listing(found, null, [], startedAt);
            if (previous is not null && previous.Hash.AsSpan().SequenceEqual(hash))
            {
                previous.Page!.Retain();
                return previous with { StartedAt = startedAt };
            }

            using var entries = FolderLister.OpenStream(file, FileAccess.Read);
            var filter = new ListingFilter(site, key);
            var page = entries.Length <= MaxSmallFolder ? Write(key, filter, entries) : WriteLarge(key, filter, entries);
            return page is null
                ? new Listing(NoRoom, null, hash, startedAt)
                : new Listing(new FoundFile(FileMatch.Listing), page, hash, startedAt) { Guarded = [.. filter.Guarded] };
        }
        catch (Exception)
        {
            // An exception that left this thread would end the process.
            return Listing.Unreadable;
        }
    }

    private FoundFile Read(FileLookup lookup, out byte[] hash)
    {
        if (broker is null)
            return FolderLister.Run(lookup, out hash);
        hash = [];
        var request = lookup.ToRequest();
        // The first request is lost if its broker pauses or ends.
        var reply = broker.CallWithoutTimeout(BrokerRequest.Listing, request, out var descriptor)
            ?? broker.CallWithoutTimeout(BrokerRequest.Listing, request, out descriptor);
        if (reply is not [var code, .. var text])
            return new FoundFile(FileMatch.Unreadable);
        if (descriptor < 0)
            return FoundFile.FromReply(code, text);
        hash = text;
        return new FoundFile(FileMatch.Listing, new SafeFileHandle(descriptor, ownsHandle: true));
    }

    private StoredBody? WriteLarge(ListingKey key, ListingFilter filter, Stream entries)
    {
        lock (_largePage)
            return Write(key, filter, entries);
    }

    /// <summary>Returns null if there is no room.</summary>
    private StoredBody? Write(ListingKey key, ListingFilter filter, Stream entries)
    {
        var page = new StoredBody(room, expectedLength: 0);
        try
        {
            var all = FolderEntries.Read(entries, hasVerdicts: key.Folder.ApplicationRoot.Length > 0);
            foreach (var part in ListingPage.Write(key.Url, all, filter))
            {
                if (!page.TryAppend(Encoding.UTF8.GetBytes(part)) || !fits(key, page))
                    return null;
            }

            page.Complete();
            page.Retain();
            return page;
        }
        finally
        {
            page.Release();
        }
    }
}
