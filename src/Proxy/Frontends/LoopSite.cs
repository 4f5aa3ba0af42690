using HaActors.Net.Model;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Core;
using HaActors.Proxy.Cors;
using HaActors.Proxy.Matching;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Frontends;

/// <summary>
/// Applies the rule of paths to the requests of one site. The site, the matching paths from short to long, and the matching patterns from
/// last to first apply. Headers, rules, <c>deny</c> and limits add up; for any other key the last entry wins. Allocates nothing. Used
/// only on the loop's thread.
/// </summary>
internal sealed class LoopSite
{
    private readonly LoopPath[] _paths;
    private readonly Dictionary<string, LoopPath> _byBackend;
    private readonly List<LoopPath> _fileEntries = [];
    private readonly bool _hasCors;
    private RuleTraits? _traits;

    public LoopSite(SiteSettings settings, EventLoop loop)
    {
        Settings = settings;
        _byBackend = settings.Paths.ToDictionary(path => path.Backend, path => new LoopPath(path, loop.Backends.Get(path.Backend)));
        _paths = [.. settings.Paths.Where(path => path.Role <= PathRole.Addition).Select(path => _byBackend[path.Backend])];
        Guards = new SiteGuards(_paths, loop.Rules.Readings, loop.Rules.ConditionBuffer);
        Scripts = new ScriptPermission(_paths);
        IsRedirectedToHttps = settings is { UsesTls: true, Port: 0, AlsoServesHttp: false };
        _hasCors = _paths.Any(path => path.Cors is not null);
        HasInternalPaths = settings.Paths.Any(path => path.IsInternal);
        foreach (var path in _byBackend.Values)
        {
            foreach (var merge in path.Settings.Merges)
                path.Merges[_byBackend[merge.Entry]] = _byBackend[merge.Backend];
            path.Content = path.Settings.Includes.Select(name => _byBackend.GetValueOrDefault(name)?.Settings)
                .FirstOrDefault(level => (level?.ServerGroup ?? level?.Folder) is not null) ?? path.Settings;
        }
    }

    public SiteGuards Guards { get; }

    public SiteSettings Settings { get; }

    public bool HasInternalPaths { get; }

    public ScriptPermission Scripts { get; }

    /// <summary>True if a client without TLS is redirected.</summary>
    public bool IsRedirectedToHttps { get; }

    /// <summary>Those of the rules of all its paths. A path's limit counts as a guard.</summary>
    public RuleTraits Traits => _traits ??= _byBackend.Values.Aggregate(RuleTraits.None, (traits, path) =>
        traits | (path.Backend.Http?.Rules.Traits ?? ~RuleTraits.None)
        | (path.Settings.HasRateLimit && path != _paths[^1] ? RuleTraits.PathGuard : RuleTraits.None));

    /// <summary>True if compiling these settings now would give the same result.</summary>
    public bool IsCompiledFrom(SiteSettings settings, EventLoop loop, SettingsComparer comparer) =>
        comparer.AreEqual(Settings, settings) && _byBackend.All(path => path.Value.Backend == loop.Backends.Get(path.Key));

    /// <summary>Finds the path whose backend serves the request, and the others that apply to it too.</summary>
    public LoopPath Select(RequestHead head, ReadOnlySpan<byte> bytes, PathMatches matches)
    {
        if (_paths.Length == 1)
            return _paths[0];
        head.Normalized.Load(head.Path(bytes), head.Query(bytes));
        var path = head.Normalized.Differs ? head.Normalized.Path : head.Path(bytes);
        Guards.FindEntries(path, matches.Entries);
        LoopPath? target = null;
        foreach (var entry in matches.Entries)
        {
            if (entry.IsPattern)
                matches.Additions.Add(entry);
            else
                matches.Longest ??= entry;
            if (!entry.IsPattern || entry.Settings.Role == PathRole.Target)
                target ??= entry;
        }

        matches.Selected = SelectBackend(target!, matches);
        matches.RuleSource = FindRuleSource(matches);
        matches.MayBeAsset = head.Method is RequestMethod.Get or RequestMethod.Head;
        NoteGuardsInRules(target!, matches);
        Guards.AddRequested(head.Normalized.HasDotSegments ? path : head.Path(bytes), path, matches);
        return matches.Selected;
    }

    /// <summary>Returns the policy of the first matching entry that has a <c>cors</c> block, or null.</summary>
    public CorsPolicy? FindCors(PathMatches matches)
    {
        if (!_hasCors)
            return null;
        foreach (var entry in matches.Entries)
        {
            if (entry.Settings.Cors is not null)
                return entry.Cors;
        }

        return _paths[^1].Cors;
    }

    /// <summary>Adds the keys of the paths that name the file of a request, if that file is not the one in the URL.</summary>
    /// <param name="path">The file's own URL path, normalized.</param>
    public void AddFile(ReadOnlySpan<byte> path, PathMatches matches)
    {
        Guards.FindEntries(path, _fileEntries);
        var position = 0;
        foreach (var entry in _fileEntries)
        {
            if (entry.Settings.Role == PathRole.Addition && !matches.Entries.Contains(entry) && !matches.Additions.Contains(entry))
                matches.Additions.Insert(position++, entry);
        }
    }

    /// <summary>Returns guards that another thread may use, with its own scratch space.</summary>
    public SiteGuards CopyGuards(PathReadings readings, byte[] buffer) => new(_paths, readings, buffer);

    /// <summary>Returns the first matching pattern with a target, or else the longest matching path.</summary>
    public LoopPath FindTarget(ReadOnlySpan<byte> path, bool withPatterns)
    {
        foreach (var each in _paths)
        {
            if ((!each.IsPattern || (withPatterns && each.Settings.Role == PathRole.Target)) && each.Matches(path))
                return each;
        }

        return _paths[^1];
    }

    /// <summary>Returns the matching entries. If two set the same key, the first wins.</summary>
    public IEnumerable<LoopPath> ListPaths(byte[] path) => _paths.Where(each => each.Matches(path));

    private static LoopPath SelectBackend(LoopPath target, PathMatches matches)
    {
        var selected = target.Merges.GetValueOrDefault(matches.Longest!, target);
        for (var i = matches.Additions.Count - 1; i >= 0; i--)
            selected = selected.Merges.GetValueOrDefault(matches.Additions[i], selected);
        if (selected != target || target.IsPattern)
            return selected;
        // A pattern counts the requests that it shares with the path around it.
        foreach (var pattern in matches.Additions)
        {
            if (pattern.Includes(target))
                return pattern;
        }

        return target;
    }

    /// <summary>Returns the first pattern to apply rules, if it has inherited all those of the paths. Otherwise the longest path.</summary>
    private static LoopPath FindRuleSource(PathMatches matches)
    {
        LoopPath? pattern = null;
        foreach (var entry in matches.Entries)
        {
            if ((entry.Settings.Guards & GuardKinds.Rules) == 0)
                continue;
            if (!entry.IsPattern)
                return pattern?.Includes(entry) == true ? pattern : matches.Longest!;
            pattern = entry;
        }

        return pattern ?? matches.Longest!;
    }

    private static void NoteGuardsInRules(LoopPath target, PathMatches matches)
    {
        var (selected, rules) = (matches.Selected!, matches.RuleSource!);
        LoopPath? responder = null, backendRules = null;
        foreach (var entry in matches.Entries)
        {
            var hasTarget = entry.Settings.Role == PathRole.Target;
            if (hasTarget)
                responder ??= entry;
            if ((entry.Settings.Replaces & GuardKinds.BackendRules) != 0 && (!hasTarget || target.Includes(entry)))
                backendRules ??= entry;
            if (rules.Includes(entry))
                matches.AddGuardInRules(entry, GuardKinds.Rules);
        }

        backendRules ??= matches.Entries[^1];
        matches.AddGuardInRules(responder!, GuardKinds.Response);
        matches.AddGuardInRules(backendRules, GuardKinds.BackendRules);
        matches.AddGuardInRules(selected.Settings.Role == PathRole.Merged ? target : selected, GuardKinds.NamedRules);
        matches.MayAllowBackendRules = rules.Includes(backendRules) || backendRules.Includes(rules);
    }
}
