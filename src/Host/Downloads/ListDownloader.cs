using System.Collections.Concurrent;
using System.Net;
using System.Runtime.CompilerServices;
using HaActors.Config;
using HaActors.Net.Common;
using HaActors.Net.Downloads;
using HaActors.Net.Files;
using HaActors.Net.Model;

namespace HaActors.Host.Downloads;

/// <summary>Downloads lists on this node, and stores the good ones. Thread-safe; the downloads of one list run one at a time.</summary>
internal sealed class ListDownloader(CopyStore store, TimeProvider time, IWebProxy? proxy)
{
    private const int MaxErrorLength = 200;

    private readonly ConcurrentDictionary<string, SemaphoreSlim> _turns = [];

    // The fault of each content, or null, for each list of uses that it has been checked against.
    private readonly ConditionalWeakTable<byte[], ConcurrentDictionary<string, string?>> _faults = [];

    /// <summary>Returns the content of the copy. Null if there is none, or if it does not suit the list's uses.</summary>
    public byte[]? ReadUsable(ListDownload list) =>
        store.Read(list.Id).Content is { } content && FindFault(list, content) is null ? content : null;

    /// <param name="node">The name of this node.</param>
    /// <param name="acceptsChange">True to take a content that would otherwise be held back.</param>
    public async Task<ListAttempt> DownloadAsync(ListDownload list, string node, bool acceptsChange)
    {
        var turn = _turns.GetOrAdd(list.Id, _ => new SemaphoreSlim(1, 1));
        await turn.WaitAsync();
        try
        {
            var (content, validators, error) = await GetAsync(list);
            var before = ReadUsable(list);
            var isGuarded = !acceptsChange && content is not null && before is not null && content != before;
            var change = isGuarded ? ListContent.FindSuspiciousChange(list, before!, content!) : null;
            error = PrintableText.Truncate(PrintableText.From(change ?? error), MaxErrorLength);

            var (state, now) = (store.Find(list.Id), time.GetUtcNow());
            var version = state.NextVersion(now);
            var failures = error.Length == 0 ? 0 : (state.Attempt?.Failures ?? 0) + 1;
            var attempt = new ListAttempt(version, now, node, error, failures, IsHeld: change is not null);
            ListCopy? copy = content is null || change is not null
                ? null
                : new(version, ListContent.DigestOf(content), ConfigReadContext.CountEntries(content), content.Length, now, validators!);
            store.Merge(new ListState(list.Id, copy, attempt), content);
            return attempt;
        }
        finally
        {
            turn.Release();
        }
    }

    private static KeyValuePair<string, string> SplitHeader(string line) =>
        new(line[..line.IndexOf(':')], line[(line.IndexOf(':') + 1)..].Trim());

    private string? FindFault(ListDownload list, byte[] content) => _faults.GetOrCreateValue(content)
        .GetOrAdd(string.Join('\n', list.Uses.Select(use => use.File)), _ => ListContent.FindFault(list, content));

    /// <summary>Returns the valid lines that the source has now, or an error.</summary>
    private async Task<(byte[]? Content, Validators? Validators, string Error)> GetAsync(ListDownload list)
    {
        var request = new HttpsDownload(new Uri(list.Url), InputFile.MaxBytes)
        {
            Headers = [.. list.Headers.Select(SplitHeader)],
            TrustedRoots = list.TrustedRoots,
            Timeout = list.Timeout,
            Proxy = proxy ?? HttpClient.DefaultProxy,
        };
        var (state, stored) = store.Read(list.Id);
        var known = stored is not null && FindFault(list, stored) is null ? state.Copy!.Validators : null;
        try
        {
            if (await request.GetAsync(known) is not { } download)
                return (stored, known, "");
            var lines = ListContent.Extract(list, download);
            if (lines.Length > InputFile.MaxBytes)
                return (null, null, $"its entries exceed {InputFile.MaxBytes >> 20} MB");
            var content = stored is not null && lines.AsSpan().SequenceEqual(stored) ? stored : lines;
            return FindFault(list, content) is { } fault ? (null, null, fault) : (content, download.Validators, "");
        }
        catch (Exception error) when (error is DownloadException or FormatException)
        {
            return (null, null, error.Message);
        }
    }
}
