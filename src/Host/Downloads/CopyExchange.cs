using HaActors.Host.Revisions;
using HaActors.Net.Files;
using HaActors.Net.Model;

namespace HaActors.Host.Downloads;

/// <summary>Asks a node for the states of some lists. Property names are part of the wire format.</summary>
internal sealed record ListRequest(string[] Ids)
{
    /// <summary>Asks instead for a chunk of the only list, if its content has this digest.</summary>
    public string? Digest { get; init; }

    public int Offset { get; init; }

    /// <summary>True if the sender has just downloaded these lists. The node replies when it uses the result.</summary>
    public bool IsAnnouncement { get; init; }
}

/// <param name="Used">The IDs that the node's configuration names.</param>
internal sealed record ListReply(ListState[] States, string[] Used, byte[] Chunk);

/// <summary>The other nodes, as far as copies of lists go.</summary>
/// <param name="List">Returns the reachable ones.</param>
/// <param name="SendAsync">Returns null if the node does not reply, or does not know the request.</param>
internal sealed record ListPeers(Func<IReadOnlyList<ClusterNode>> List, Func<ClusterNode, ListRequest, Task<ListReply?>> SendAsync)
{
    public static readonly ListPeers None = new(() => [], (_, _) => Task.FromResult<ListReply?>(null));
}

/// <summary>Both sides of the exchange by which every node gets the newest copy of a list. Thread-safe.</summary>
internal sealed class CopyExchange(CopyStore store)
{
    // A part of the wire format. In Base64, it stays below the 128,000 bytes of a cluster message.
    private const int ChunkBytes = 80 << 10;

    // More would delay the cluster's other messages on a slow link.
    private static readonly ParallelOptions InFlight = new() { MaxDegreeOfParallelism = 6 };

    private readonly SemaphoreSlim _fetching = new(1, 1);

    public ListReply Respond(ListRequest request, IEnumerable<ListDownload> used)
    {
        if (request is not { Digest: { } digest, Ids: [var id] })
            return new ListReply(Array.ConvertAll(request.Ids, store.Find), [.. used.Select(list => list.Id)], []);
        var (state, content) = store.Read(id);
        var rest = state.Copy?.Digest == digest ? content.AsSpan(request.Offset) : [];
        return new ListReply([], [], rest[..Math.Min(rest.Length, ChunkBytes)].ToArray());
    }

    /// <summary>Stores the newer copies and attempts that peers have.</summary>
    /// <returns>The names of the peers that use each list, by its ID.</returns>
    public async Task<ILookup<string, string>> FetchAsync(IReadOnlyCollection<ListDownload> lists, ListPeers peers)
    {
        var request = new ListRequest([.. lists.Select(list => list.Id)]);
        var replies = await Task.WhenAll(peers.List().Select(async peer => (Peer: peer, Reply: await peers.SendAsync(peer, request))));
        var offers = from each in replies
                     from state in each.Reply?.States ?? []
                     join list in lists on state.Id equals list.Id
                     orderby state.Copy?.Version descending
                     select (each.Peer, list, state);
        await _fetching.WaitAsync();
        try
        {
            foreach (var (peer, list, state) in offers)
            {
                var own = store.Find(state.Id).Copy;
                var needsContent = CopyStore.IsNewer(state.Copy, own) && state.Copy!.Digest != own?.Digest;
                var content = needsContent ? await TryCopyAsync(peer, list, state.Copy!, peers) : null;
                // The peer may run another configuration, which reads the entries differently.
                var keepsOwn = own is not null && content is not null && ListContent.FindFault(list, content) is not null;
                store.Merge(state, keepsOwn ? null : content);
            }
        }
        finally
        {
            _fetching.Release();
        }

        return replies.SelectMany(each => each.Reply?.Used ?? [], (each, id) => (id, each.Peer.Name))
            .ToLookup(use => use.id, use => use.Name);
    }

    private static async Task<byte[]?> TryCopyAsync(ClusterNode peer, ListDownload list, ListCopy copy, ListPeers peers)
    {
        var content = new byte[Math.Clamp(copy.Bytes, 0, InputFile.MaxBytes)];
        var hasFailed = false;
        await Parallel.ForAsync(0, (content.Length + ChunkBytes - 1) / ChunkBytes, InFlight, async (index, _) =>
        {
            var request = new ListRequest([list.Id]) { Digest = copy.Digest, Offset = index * ChunkBytes };
            var reply = hasFailed ? null : await peers.SendAsync(peer, request);
            if (reply is not { Chunk: [_, ..] chunk } || !chunk.AsSpan().TryCopyTo(content.AsSpan(request.Offset)))
                hasFailed = true;
        });
        return !hasFailed && ListContent.DigestOf(content) == copy.Digest ? content : null;
    }
}
