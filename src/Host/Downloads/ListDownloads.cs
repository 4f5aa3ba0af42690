using System.Net;
using HaActors.Host.Revisions;
using HaActors.Net.Model;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Downloads;

/// <summary>The result of a download that an operator has asked for.</summary>
/// <param name="Unreached">The peers that have not confirmed that they use it.</param>
internal sealed record ListUpdate(ListDownload List, ListAttempt Attempt, bool HasChanged, IReadOnlyList<string> Unreached);

/// <summary>
/// Keeps the downloaded lists of a node current. One node of the cluster downloads a list when it is due, and the others fetch the result
/// from it. One per process. Thread-safe.
/// </summary>
/// <param name="settings">Returns the active configuration.</param>
/// <param name="proxy">Null for that of the machine.</param>
internal sealed partial class ListDownloads(
    CopyStore store, Func<NodeConfiguration> settings, TimeProvider time, ILogger logger, IWebProxy? proxy = null)
{
    // In case an announcement was lost.
    private static readonly TimeSpan ComparisonInterval = TimeSpan.FromSeconds(30);

    private readonly CopyExchange _exchange = new(store);
    private readonly ListDownloader _downloader = new(store, time, proxy);
    private readonly SemaphoreSlim _applying = new(1, 1);
    private string[] _applied = [];
    private IReadOnlyList<ClusterNode> _comparedPeers = [];
    private NodeConfiguration? _comparedSettings;
    private long _comparedAt;

    /// <summary>Raised after a list has got a new copy, and when the configuration's lists have changed.</summary>
    public event Action? Changed;

    /// <summary>Raised whenever the state of a list may have changed.</summary>
    public event Action? Checked;

    public CopyStore Store => store;

    public ListPeers Peers { private get; set; } = ListPeers.None;

    /// <summary>Makes the proxy use the current copies.</summary>
    public Func<Task> UpdateProxyAsync { private get; set; } = () => Task.CompletedTask;

    /// <summary>Returns the lines of a list that the active configuration names in this way, or null without a copy.</summary>
    public byte[]? Read(string source) =>
        settings().Downloads.FirstOrDefault(list => list.Sources.Contains(source)) is { } found ? Read(found) : null;

    /// <inheritdoc cref="ListDownloader.ReadUsable"/>
    public byte[]? Read(ListDownload list) => _downloader.ReadUsable(list);

    /// <summary>Gets a copy of each list that a configuration adds, or reads in a new way. Returns the errors.</summary>
    /// <param name="mayDownload">False to ask only the peers.</param>
    public async Task<string[]> LoadNewAsync(NodeConfiguration next, bool mayDownload = true)
    {
        var added = next.Downloads.Where(list => !settings().Downloads.Any(known => Includes(known, list))).ToList();
        if (added.Count == 0)
            return [];
        await _exchange.FetchAsync(added, Peers);
        var errors = await Task.WhenAll(added.Where(list => mayDownload && Read(list) is null).Select(async list =>
            await _downloader.DownloadAsync(list, next.Node.Name, acceptsChange: true) is { Error: [_, ..] error }
                ? $"cannot load the list {list.Name}: {error}"
                : null));
        return [.. errors.OfType<string>()];

        static bool Includes(ListDownload known, ListDownload list) =>
            known.Id == list.Id && !list.Uses.ExceptBy(known.Uses.Select(use => use.File), use => use.File).Any();
    }

    /// <summary>Compares the copies with those of the peers if need be, and downloads the lists that are due on this node.</summary>
    public async Task PollAsync()
    {
        var (current, peers) = (settings(), Peers.List());
        var isNewConfiguration = !ReferenceEquals(current, _comparedSettings);
        if (isNewConfiguration)
            store.Prune(current.Downloads.Select(list => list.Id).ToHashSet());
        var mustCompare = isNewConfiguration || !peers.SequenceEqual(_comparedPeers)
            || time.GetElapsedTime(_comparedAt) > ComparisonInterval;
        _comparedSettings = current;
        if (!current.Downloads.IsEmpty && (mustCompare || current.Downloads.Any(IsDue)))
        {
            (_comparedPeers, _comparedAt) = (peers, time.GetTimestamp());
            var users = await _exchange.FetchAsync(current.Downloads, Peers);
            await ApplyAsync();
            var own = current.Downloads.Where(list =>
                IsDue(list) && store.Find(list.Id).ChooseNode(users[list.Id].Append(current.Node.Name)) == current.Node.Name);
            await Task.WhenAll(own.Select(list => DownloadAsync(list, acceptsChange: false)));
        }

        await ApplyAsync();
    }

    /// <summary>Downloads some lists now, and returns when the nodes use the results.</summary>
    public async Task<ListUpdate[]> UpdateAsync(IReadOnlyCollection<ListDownload> lists, bool acceptsChange)
    {
        await _exchange.FetchAsync(lists, Peers);
        return await Task.WhenAll(lists.Select(list => DownloadAsync(list, acceptsChange)));
    }

    /// <summary>Responds to a peer.</summary>
    public async Task<ListReply> HandleAsync(ListRequest request)
    {
        if (request.IsAnnouncement)
        {
            await _exchange.FetchAsync([.. settings().Downloads.Where(list => request.Ids.Contains(list.Id))], Peers);
            await ApplyAsync();
        }

        return _exchange.Respond(request, settings().Downloads);
    }

    private bool IsDue(ListDownload list) => store.Find(list.Id).IsDue(list, time.GetUtcNow());

    private async Task<ListUpdate> DownloadAsync(ListDownload list, bool acceptsChange)
    {
        var before = store.Find(list.Id);
        var attempt = await _downloader.DownloadAsync(list, settings().Node.Name, acceptsChange);
        var copy = store.Find(list.Id).Copy;
        var hasChanged = copy?.Digest != before.Copy?.Digest;
        if (hasChanged)
            LogUpdated(logger, list.Name, copy!.Entries);
        else if (attempt.Error.Length > 0 && attempt.Error != before.Attempt?.Error)
            LogFailed(logger, list.Name, attempt.Error);

        var announcement = new ListRequest([list.Id]) { IsAnnouncement = true };
        var replies = Task.WhenAll(Peers.List().Select(async peer => (peer.Name, Reply: await Peers.SendAsync(peer, announcement))));
        await ApplyAsync();
        var unreached = (await replies).Where(each => each.Reply is not { States: [var state] } reply
            || (reply.Used.Contains(list.Id) && CopyStore.IsNewer(copy, state.Copy)));
        return new ListUpdate(list, attempt, hasChanged, [.. unreached.Select(each => each.Name)]);
    }

    private async Task ApplyAsync()
    {
        await _applying.WaitAsync();
        try
        {
            string[] digests = [.. settings().Downloads.Select(list => $"{list.Id} {store.Find(list.Id).Copy?.Digest}")];
            await UpdateProxyAsync();
            Checked?.Invoke();
            if (digests.SequenceEqual(_applied))
                return;
            _applied = digests;
            Changed?.Invoke();
        }
        finally
        {
            _applying.Release();
        }
    }

    [LoggerMessage(LogLevel.Information, "Downloaded a new version of the list {List}; entries: {Entries}")]
    private static partial void LogUpdated(ILogger logger, string list, int entries);

    [LoggerMessage(LogLevel.Warning, "The download of the list {List} changes nothing: {Reason}. See haactors list show")]
    private static partial void LogFailed(ILogger logger, string list, string reason);
}
