using HaActors.Net.Downloads;
using HaActors.Net.Model;
using HaActors.Net.Status;
using HaActors.Net.Traffic;
using HaActors.Proxy.Jwt;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.KeySets;

/// <summary>Downloads the keys that <c>jwt</c> needs, gives them to the worker, and reports failures. Thread-safe.</summary>
internal sealed partial class KeySetService : IDisposable
{
    // A single failure is no reason to warn.
    private const int FailuresUntilWarning = 2;

    private readonly Lock _lock = new();
    private readonly Dictionary<KeySetSource, KeySetFollower> _followers = [];
    private readonly KeySetTable _table;
    private readonly Action<KeySetState> _send;
    private readonly NodeProblems _problems;
    private readonly ILogger _logger;

    /// <param name="send">Passes a state to the worker. It must not wait.</param>
    public KeySetService(KeySetTable table, Action<KeySetState> send, NodeProblems problems, ILogger logger)
    {
        (_table, _send, _problems, _logger) = (table, send, problems, logger);
        table.Changed += set =>
        {
            LogChanged(logger, set.Source, set.Keys.Length);
            Publish(set.Source);
        };
        foreach (var set in table.ReadAll())
            Publish(set.Source);
    }

    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <inheritdoc cref="HttpsDownload.TrustedRoots"/>
    public string TrustedRoots { get; init; } = "";

    /// <summary>Follows the sources of the active settings. Does not wait for a download.</summary>
    public void Configure(NodeConfiguration settings) => Follow(KeySetSource.List(settings));

    /// <summary>Downloads the sources that a change adds, unless the cluster has their keys. Returns an error for each failure.</summary>
    public async Task<string[]> LoadNewAsync(NodeConfiguration next)
    {
        var sources = KeySetSource.List(next);
        lock (_lock)
            sources.ExceptWith(_followers.Keys);
        var missing = sources.Where(source => _table.Find(source) is not { Keys.IsEmpty: false });
        return [.. (await Task.WhenAll(missing.Select(LoadAsync))).OfType<string>()];
    }

    /// <summary>The demand comes from the worker, so an unknown source is ignored.</summary>
    public void OnDemand(KeySetDemand demand)
    {
        lock (_lock)
            _followers.GetValueOrDefault(demand.Source)?.Demand(demand.Since);
    }

    public void Dispose() => Follow([]);

    private void Follow(HashSet<KeySetSource> sources)
    {
        lock (_lock)
        {
            foreach (var removed in _followers.Keys.Except(sources).ToList())
            {
                _followers.Remove(removed, out var follower);
                follower!.Dispose();
                Report(removed, hasKeys: true, null);
            }

            foreach (var added in sources.Except(_followers.Keys).ToList())
            {
                var follower = _followers[added] = new(added, new KeySetDownload(added, TrustedRoots), _table, Time, () => Publish(added));
                _ = Task.Run(follower.RunAsync);
            }
        }

        _table.Retain(sources);
    }

    private async Task<string?> LoadAsync(KeySetSource source)
    {
        try
        {
            var before = _table.Find(source);
            var keys = await new KeySetDownload(source, TrustedRoots).GetAsync(rediscovers: true, CancellationToken.None);
            if (keys.IsEmpty)
                return $"jwt: {source} has no usable key: {KeySetParser.UsableKeys}";
            _table.Replace(source, before, keys, Time.GetUtcNow());
            return null;
        }
        catch (DownloadException error)
        {
            return $"jwt: cannot download the keys of {source}: {error.Message}";
        }
    }

    // Keys that a peer has sent are passed on too, because their source may be part of the next revision.
    private void Publish(KeySetSource source)
    {
        lock (_lock)
        {
            var attempt = _followers.GetValueOrDefault(source)?.Last;
            var keys = _table.Find(source)?.Keys ?? [];
            _send(new KeySetState(source, keys, attempt?.Began ?? 0));
            Report(source, !keys.IsEmpty, attempt);
        }
    }

    private void Report(KeySetSource source, bool hasKeys, KeySetFollower.Attempt? attempt)
    {
        var cause = attempt?.Error is { } error ? $"the download fails: {error}" : "the provider publishes no usable key";
        Set(ProblemKind.JwtKeys, !hasKeys && attempt is { Began: not 0 }, $"clients get 503, because {source} has no keys here; {cause}.");
        Set(ProblemKind.JwtDownload, hasKeys && attempt?.Failures >= FailuresUntilWarning,
            $"tokens of {source} are verified with the stored keys, because {cause}.");

        void Set(ProblemKind kind, bool exists, string text)
        {
            if (!exists)
            {
                _problems.Clear(kind, $"{source}");
                return;
            }

            if (!_problems.Current.Any(problem => problem.Kind == kind && problem.Subject == $"{source}"))
                LogProblem(_logger, text);
            _problems.Raise(kind, $"{source}", text);
        }
    }

    [LoggerMessage(LogLevel.Information, "The key set of {Source} has changed. Usable keys: {Count}")]
    private static partial void LogChanged(ILogger logger, KeySetSource source, int count);

    [LoggerMessage(LogLevel.Warning, "{Problem}")]
    private static partial void LogProblem(ILogger logger, string problem);
}
