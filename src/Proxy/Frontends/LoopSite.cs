using HaActors.Net.Model;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Core;
using HaActors.Proxy.Matching;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Frontends;

/// <summary>Matches requests with the paths of one site. Allocates nothing. Used only on the loop's thread.</summary>
internal sealed class LoopSite
{
    private readonly LoopPath[] _paths;
    private readonly Dictionary<string, LoopPath> _byBackend;
    private readonly bool _checksSpellings;
    private readonly RuleEnvironment _environment;

    /// <param name="text">Scratch buffer for regular expressions.</param>
    public LoopSite(SiteSettings settings, EventLoop loop, char[] text)
    {
        Settings = settings;
        _environment = loop.Rules;
        _byBackend = settings.Paths.ToDictionary(path => path.Backend, path => new LoopPath(path, loop.Backends.Get(path.Backend), text));
        _paths = [.. settings.Paths.Where(path => path.Role != PathRole.Combination).Select(path => _byBackend[path.Backend])];
        IsRedirectedToHttps = settings is { UsesTls: true, Port: 0 };
        _checksSpellings = _paths[..^1].Any(path => path.Settings.IsGuarded || path.Settings.HasRateLimit);
    }

    public SiteSettings Settings { get; }

    /// <summary>True if a client without TLS is redirected.</summary>
    public bool IsRedirectedToHttps { get; }

    /// <summary>True if compiling these settings now would give the same result.</summary>
    public bool IsCompiledFrom(SiteSettings settings, EventLoop loop, SettingsComparer comparer) =>
        comparer.AreEqual(Settings, settings) && _byBackend.All(path => path.Value.Backend == loop.Backends.Get(path.Key));

    /// <summary>Finds the path that serves the request, and the others that apply to it too.</summary>
    public LoopPath Select(RequestHead head, ReadOnlySpan<byte> bytes, PathMatches matches)
    {
        if (_paths.Length == 1)
            return _paths[0];
        head.Normalized.Load(head.Path(bytes), head.Query(bytes));
        var path = head.Normalized.Differs ? head.Normalized.Path : head.Path(bytes);
        var target = FindTarget(path, withPatterns: true);
        FindAdditions(path, target, matches);
        var (addition, selected) = FindVariant(target, matches);
        matches.Selected = selected;
        // A variant of a plain path has the access keys of its addition. That of a pattern has only the pattern's.
        matches.Guarded = target.IsPattern && selected != target ? null : addition;
        if (_checksSpellings)
            FindGuards(path, head.Path(bytes), matches);
        if (addition is { IsPattern: true, Settings.ReplacesGuards: true } && ScriptPaths.MayEndEarlier(path, addition.Settings.Prefix))
            matches.AddGuard(target);
        return selected;
    }

    /// <summary>Adds the paths that name the file of a request, if that file is not the one in the URL.</summary>
    /// <param name="path">The file's own URL path, normalized.</param>
    public void AddFile(ReadOnlySpan<byte> path, PathMatches matches)
    {
        if (matches.Selected is not { } selected)
            return;
        FindAdditions(path, selected, matches);
        FindGuards(path, received: default, matches);
    }

    /// <summary>Restores the guards that an entry has replaced for the request's URL, but not for the fallback file.</summary>
    /// <param name="path">The file's own URL path, normalized.</param>
    public void GuardFallback(ReadOnlySpan<byte> path, PathMatches matches)
    {
        var isReplacedForUrl = false;
        foreach (var each in _paths)
        {
            if (!each.Settings.ReplacesGuards)
                continue;
            if (!each.Matches(path))
                isReplacedForUrl |= matches.Selected?.Includes(each) == true;
            else if (each.IsPattern)
                return;
        }

        if (isReplacedForUrl)
            matches.AddGuard(FindTarget(path, withPatterns: false));
    }

    private (LoopPath Addition, LoopPath Path) FindVariant(LoopPath target, PathMatches matches)
    {
        foreach (var variant in target.Settings.Variants)
        {
            if (matches.Additions.Contains(_byBackend[variant.Addition]))
                return (_byBackend[variant.Addition], _byBackend[variant.Backend]);
        }

        return (target, target);
    }

    private void FindAdditions(ReadOnlySpan<byte> path, LoopPath target, PathMatches matches)
    {
        var position = 0;
        foreach (var each in _paths)
        {
            var isNew = each.Settings.Role == PathRole.Addition && !target.Includes(each) && !matches.Additions.Contains(each);
            if (isNew && each.Matches(path))
                matches.Additions.Insert(position++, each);
        }
    }

    /// <summary>
    /// Finds the paths whose guards and limits the request must pass too: those that match, and those that a server could take the request
    /// for. A spelling never selects a path, because on another server it is a different resource, with its own guards.
    /// </summary>
    private void FindGuards(ReadOnlySpan<byte> path, ReadOnlySpan<byte> received, PathMatches matches)
    {
        var longest = FindTarget(path, withPatterns: false);
        var loose = LoosePath.Write(path, _environment.ConditionBuffer);
        var servlet = LoosePath.WriteAsServlet(received, _environment.ActionBuffer);
        foreach (var other in _paths.AsSpan(..^1))
        {
            if (!other.Settings.IsGuarded && !other.Settings.HasRateLimit)
                continue;
            var isMatch = other.MatchesLoosely(loose) || (!servlet.IsEmpty && other.MatchesLoosely(servlet))
                || (other.IsPattern && other.MatchesLoosely(path));
            if (isMatch && other.Settings.HasRateLimit)
                matches.AddLimit(other);
            // A longer path has inherited or replaced the guards of those that enclose it.
            if (isMatch && other.Settings.IsGuarded && (other == longest || !longest.Includes(other)))
                matches.AddGuard(other);
        }
    }

    // A plain path without a target has inherited that of the path around it.
    private LoopPath FindTarget(ReadOnlySpan<byte> path, bool withPatterns)
    {
        foreach (var each in _paths)
        {
            if ((!each.IsPattern || (withPatterns && each.Settings.Role == PathRole.Target)) && each.Matches(path))
                return each;
        }

        return _paths[^1];
    }
}
