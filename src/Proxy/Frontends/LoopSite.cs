using System.Text;
using System.Text.RegularExpressions;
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
    private readonly RuleEnvironment _environment;

    /// <param name="text">Scratch buffer for regular expressions.</param>
    public LoopSite(SiteSettings settings, EventLoop loop, char[] text)
    {
        Settings = settings;
        _environment = loop.Rules;
        _paths = [.. settings.Paths.Select(path => new LoopPath(path, loop.Backends.Get(path.Backend), text))];
        IsRedirectedToHttps = settings is { UsesTls: true, Port: 0 };
        HasGuards = settings.Paths.Any(path => path.IsGuarded);
    }

    public SiteSettings Settings { get; }

    /// <summary>True if a client without TLS is redirected.</summary>
    public bool IsRedirectedToHttps { get; }

    public bool HasGuards { get; }

    /// <summary>Returns the path that serves the request.</summary>
    public LoopPath Select(RequestHead head, ReadOnlySpan<byte> bytes) =>
        _paths.Length == 1 ? _paths[0] : FindExact(Normalize(head, bytes), withPatterns: true);

    /// <summary>
    /// Finds another path whose guards the request must pass too: one that a server could take the request for, or one that matches but
    /// lost to a pattern. A spelling never selects a path, because on another server it is a different resource, with its own guards.
    /// </summary>
    /// <param name="position">Where the search starts. Receives the position of the result.</param>
    public LoopPath? FindGuard(RequestHead head, ReadOnlySpan<byte> bytes, ref int position)
    {
        var path = Normalize(head, bytes);
        var selected = FindExact(path, withPatterns: true);
        var longest = selected.IsPattern ? FindExact(path, withPatterns: false) : selected;
        var loose = LoosePath.Write(path, _environment.ConditionBuffer);
        var servlet = LoosePath.WriteAsServlet(head.Path(bytes), _environment.ActionBuffer);
        for (; position < _paths.Length; position++)
        {
            var other = _paths[position];
            // A longer path has inherited or replaced the guards of those that enclose it.
            if (other == selected || !other.Settings.IsGuarded || (other != longest && !other.IsPattern && other.Matches(longest.Prefix)))
                continue;
            if (other.MatchesLoosely(loose) || (!servlet.IsEmpty && other.MatchesLoosely(servlet))
                || (other.IsPattern && other.MatchesLoosely(path)))
            {
                return other;
            }
        }

        return null;
    }

    private static ReadOnlySpan<byte> Normalize(RequestHead head, ReadOnlySpan<byte> bytes)
    {
        head.Normalized.Load(head.Path(bytes), head.Query(bytes));
        return head.Normalized.Differs ? head.Normalized.Path : head.Path(bytes);
    }

    private LoopPath FindExact(ReadOnlySpan<byte> path, bool withPatterns)
    {
        foreach (var each in _paths)
        {
            if ((withPatterns || !each.IsPattern) && each.Matches(path))
                return each;
        }

        return _paths[^1];
    }
}

/// <summary>A <see cref="SitePath"/> on one loop.</summary>
internal sealed class LoopPath
{
    private readonly byte[] _loosePrefix;
    private readonly Regex? _pattern;
    private readonly Regex? _loosePattern;
    private readonly char[] _text;

    public LoopPath(SitePath settings, LoopBackend backend, char[] text)
    {
        Settings = settings;
        Backend = backend;
        Prefix = Encoding.ASCII.GetBytes(Patterns.PercentEncode(settings.Prefix));
        _loosePrefix = LoosePath.Write(Prefix, new byte[Prefix.Length + 1]).ToArray();
        _text = text;
        if (settings.Pattern is not { } pattern)
            return;
        _pattern = Patterns.Compile(pattern, ignoreCase: false);
        _loosePattern = settings.IsGuarded ? Patterns.Compile(pattern, ignoreCase: true) : null;
    }

    public SitePath Settings { get; }

    public LoopBackend Backend { get; }

    /// <summary>Normalized.</summary>
    public byte[] Prefix { get; }

    public bool IsPattern => _pattern is not null;

    /// <param name="path">Normalized.</param>
    public bool Matches(ReadOnlySpan<byte> path) => _pattern is null ? IsAtOrBelow(path, Prefix) : IsMatch(_pattern, path);

    /// <param name="path">A <see cref="LoosePath"/>.</param>
    public bool MatchesLoosely(ReadOnlySpan<byte> path) =>
        _loosePattern is null ? IsAtOrBelow(path, _loosePrefix) : IsMatch(_loosePattern, path);

    private static bool IsAtOrBelow(ReadOnlySpan<byte> path, ReadOnlySpan<byte> prefix) =>
        path.StartsWith(prefix) && (path.Length == prefix.Length || path[prefix.Length] == '/');

    private bool IsMatch(Regex pattern, ReadOnlySpan<byte> path) => pattern.IsMatch(_text.AsSpan(0, Encoding.Latin1.GetChars(path, _text)));
}
