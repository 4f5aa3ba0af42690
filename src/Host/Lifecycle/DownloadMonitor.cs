using HaActors.Config.Values;
using HaActors.Host.Commands;
using HaActors.Net.Model;
using HaActors.Net.Status;

namespace HaActors.Host.Lifecycle;

/// <summary>Runs the downloads of lists, and reports those without a current copy.</summary>
internal sealed class DownloadMonitor
{
    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(1);

    private readonly Reloader _reloader;
    private readonly NodeProblems _problems;
    private readonly SemaphoreSlim _reloaded = new(0);

    public DownloadMonitor(Reloader reloader, NodeProblems problems)
    {
        (_reloader, _problems) = (reloader, problems);
        reloader.Reloaded += _ => _reloaded.Release();
        reloader.Downloads.Checked += Report;
    }

    /// <summary>Polls once, and waits until the next poll is due.</summary>
    public async Task PollAsync()
    {
        Report();
        await _reloader.Downloads.PollAsync();
        await _reloaded.WaitAsync(_reloader.Current.Services.Downloads.IsEmpty ? Timeout.InfiniteTimeSpan : Tick);
    }

    private void Report()
    {
        var lists = _reloader.Current.Services.Downloads;
        var missing = lists.Where(list => !list.IsOptional && _reloader.Downloads.Read(list) is null).ToList();
        Report(ProblemKind.ListMissing, missing, _ => "has no copy, so it refuses clients. See haactors list show.");
        Report(ProblemKind.ListOutdated, lists.Except(missing), DescribeOutdated);
    }

    private void Report(ProblemKind kind, IEnumerable<ListDownload> lists, Func<ListDownload, string?> describe)
    {
        var found = lists.Select(list => (list.Name, Text: describe(list))).Where(each => each.Text is not null).ToList();
        _problems.Clear(kind, name => !found.Exists(each => each.Name == name));
        foreach (var (name, text) in found)
            _problems.Raise(kind, name, $"the list {name} {text}");
    }

    // The error of a download is left out, because it may quote an entry.
    private string? DescribeOutdated(ListDownload list)
    {
        var store = _reloader.Downloads.Store;
        var state = store.Find(list.Id);
        if (_reloader.Downloads.Read(list) is null)
            return "has no copy, so it counts as empty. See haactors list show.";
        if (state.Attempt is { IsHeld: true, Error: var change })
            return $"keeps its copy, because {change}. To accept that: haactors list update NAME --accept";
        if (TimeProvider.System.GetUtcNow() - state.Copy?.Confirmed > list.MaxAge)
            return $"has a copy that is older than {Durations.Format(list.MaxAge)}. See haactors list show.";
        return store.FindWriteError(list.Id) is { } error ? $"cannot be stored for the next start: {error}" : null;
    }
}
