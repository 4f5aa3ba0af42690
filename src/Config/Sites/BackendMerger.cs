using HaActors.Config.Syntax;
using HaActors.Net.Model;

namespace HaActors.Config.Sites;

/// <summary>
/// Merges the keys that the proxy cannot take from an entry for a single request, because they have state in a backend: a cache, checks,
/// slots or a folder. A route gets one more backend for each distinct result, however many sets of entries lead to it.
/// </summary>
internal sealed class BackendMerger
{
    // Only patterns that set different keys multiply the results.
    private const int MaxExtraResults = 256;

    private readonly RouteReader _route;
    private readonly ConfigObject _inherited;
    private readonly List<Result> _results;
    private readonly Dictionary<string, Result> _shared = [];

    private BackendMerger(RouteReader route)
    {
        _route = route;
        _inherited = route.Levels.Reverse().Select(level => level.BackendKeys).Aggregate(Merge);
        _results = [new Result(route, route.Block with { Fields = [] }, EntryKeys.Describe(_inherited))];
        _shared[_results[0].Text] = _results[0];
    }

    /// <summary>Fills <see cref="RouteReader.Merges"/>, and returns the generated routes.</summary>
    /// <param name="patterns">In the order of the file.</param>
    public static List<RouteReader> Run(List<RouteReader> patterns, List<RouteReader> paths, ConfigReadContext reading) =>
    [
        .. patterns.Where(pattern => pattern.Role == PathRole.Target).Concat(paths)
            .SelectMany(route => new BackendMerger(route).MergeAll(patterns, paths, reading)),
    ];

    private static ConfigObject Merge(ConfigObject under, ConfigObject over) => (ConfigObject)BlockBuilder.Merge(under, over)!;

    private static ConfigObject KeysForOthers(RouteReader entry) =>
        entry.Role == PathRole.Target ? EntryKeys.SelectPortable(entry.BackendKeys) : entry.BackendKeys;

    private IEnumerable<RouteReader> MergeAll(List<RouteReader> patterns, List<RouteReader> paths, ConfigReadContext reading)
    {
        var position = patterns.IndexOf(_route);
        // Only the longest path of a request is merged, so it brings the keys of those around it.
        foreach (var path in position < 0 ? [] : paths.Except(_route.Levels).Where(path => path.Path.MayOverlap(_route.Path)))
            Apply(path, path.Levels.Except(_route.Levels).Reverse().Select(KeysForOthers).Aggregate(Merge), 1, precedesRoute: true);
        var maxCount = patterns.Count + paths.Count + MaxExtraResults;
        for (var i = patterns.Count - 1; i >= 0 && _results.Count <= maxCount; i--)
        {
            if (MayApply(patterns[i], precedesRoute: position >= 0 && i > position))
                Apply(patterns[i], KeysForOthers(patterns[i]), _results.Count, precedesRoute: position >= 0 && i > position);
        }

        if (_results.Count <= maxCount)
            return _results.Select(result => result.Route).Where(route => route.Role == PathRole.Merged);
        reading.Fail(_route.Block.Path, null, $"is overlapped by patterns whose keys give more than {maxCount} different backends; "
            + "set cache, timeout and backend keys in plain paths instead", _route.Block.Source);
        return [];
    }

    private bool MayApply(RouteReader pattern, bool precedesRoute)
    {
        // A later pattern with a target takes the request away from this route, and so does a longer path.
        if (pattern.Role == PathRole.Target && !precedesRoute)
            return false;
        return pattern.Path.MayOverlap(_route.Path) && (_route.Path.Pattern is not null || _route.Levels.Contains(pattern.Parent));
    }

    /// <param name="count">How many of the first results the entry can follow.</param>
    /// <param name="precedesRoute">True if the route is a pattern that applies after the entry, so that its own keys win.</param>
    private void Apply(RouteReader entry, ConfigObject keys, int count, bool precedesRoute)
    {
        keys = EntryKeys.Select(keys, key => _route.Accepts(key == "backend.cache" ? "cache" : key));
        if (entry.Owner != _route.Owner)
            keys = EntryKeys.Select(keys, key => key != "routes");
        if (keys.Fields.IsEmpty)
            return;
        if (precedesRoute)
            keys = Merge(keys, _route.BackendKeys);
        // The entry's own backend also has its other keys, so only requests that match the entry may use it.
        var own = entry.Parent == _route ? new Result(entry, keys, EntryKeys.Describe(Merge(_inherited, keys))) : null;
        foreach (var before in _results[..count])
        {
            var merged = Merge(before.Keys, keys);
            var text = EntryKeys.Describe(Merge(_inherited, merged));
            if (text == before.Text)
                continue;
            var after = text == own?.Text ? own : _shared.GetValueOrDefault(text);
            after ??= _shared[text] = new Result(_route.MergeWith(before.Route, entry, merged), merged, text);
            if (!_results.Contains(after))
                _results.Add(after);
            before.Route.Merges.Add(new PathMerge(entry.Name, after.Route.Name));
        }
    }

    /// <param name="Keys">Those that the entries have added to the route.</param>
    /// <param name="Text">Describes all its keys, including those of the route.</param>
    private sealed record Result(RouteReader Route, ConfigObject Keys, string Text);
}
