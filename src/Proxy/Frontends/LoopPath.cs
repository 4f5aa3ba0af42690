using System.Text;
using HaActors.Net.Model;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Cors;
using HaActors.Proxy.Matching;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Frontends;

/// <summary>A <see cref="SitePath"/> on one loop.</summary>
internal sealed class LoopPath : IPathGuard
{
    private readonly byte[] _loosePrefix;
    private readonly SharedPattern? _pattern;
    private readonly SharedPattern? _loosePattern;

    public LoopPath(SitePath settings, LoopBackend backend)
    {
        Settings = settings;
        Backend = backend;
        Prefix = Encoding.ASCII.GetBytes(Patterns.PercentEncode(settings.Prefix));
        _loosePrefix = LoosePath.Write(Prefix, new byte[Prefix.Length + 1]).ToArray();
        InheritsLogin = (settings.Guards & GuardKinds.Login) != 0 && !settings.Keys.Contains("forward-auth");
        SetsLogFields = settings.Keys.Any(key => key.StartsWith("log-fields.", StringComparison.Ordinal));
        MayNameFiles = PageNames.MayBeIn(settings.Prefix);
        Cors = CorsPolicy.CreateIfAny(settings.Cors);
        if (settings.Pattern is not { } pattern)
            return;
        _pattern = SharedPattern.Get(pattern);
        _loosePattern = IsRestricted ? SharedPattern.Get(pattern, PatternOptions.IgnoreCase) : null;
    }

    public SitePath Settings { get; }

    public LoopBackend Backend { get; }

    /// <summary>Normalized.</summary>
    public byte[] Prefix { get; }

    public bool IsPattern => _pattern is not null;

    public bool SetsLogFields { get; }

    public bool MayNameFiles { get; }

    /// <summary>Null unless the entry has a <c>cors</c> block with origins.</summary>
    public CorsPolicy? Cors { get; }

    /// <summary>True if it has a guard or a limit, so that its other spellings must be checked too.</summary>
    public bool IsRestricted => Settings.Guards != GuardKinds.None || Settings.HasRateLimit;

    /// <summary>True if it has a login without naming one, as with <c>forward-auth-headers</c> alone.</summary>
    public bool InheritsLogin { get; }

    /// <summary>Null once the backend has been released.</summary>
    public EntryRules? Rules => Backend.Http?.Entry;

    /// <summary>See <see cref="SitePath.Merges"/>.</summary>
    public Dictionary<LoopPath, LoopPath> Merges { get; } = [];

    /// <summary>The entry itself, or the nearest one around it that has servers or a folder.</summary>
    public SitePath Content { get => field ?? Settings; set; }

    /// <summary>True if a path that is sent to the other entry's servers or folder names the content of this one.</summary>
    public bool SharesContentWith(LoopPath other)
    {
        if (Content.ServerGroup is { } servers && servers == other.Settings.ServerGroup)
            return true;
        if (Content.Folder is not { } own || other.Settings.Folder is not { } others)
            return false;
        var folder = own.AsSpan().TrimEnd('/');
        var root = others.AsSpan().TrimEnd('/');
        return folder.StartsWith(root) && Settings.Prefix.AsSpan().StartsWith(folder[root.Length..]);
    }

    /// <summary>
    /// True if the entry has its own rewrite, or another has only replaced its prefix. Removing the whole prefix would open every path.
    /// </summary>
    /// <param name="received">A normalized path that it matches.</param>
    public bool IntendsRewrite(ReadOnlySpan<byte> received, ReadOnlySpan<byte> rewritten)
    {
        var hasBackendRules = (Settings.Guards & (GuardKinds.BackendRules | GuardKinds.NamedRules)) != 0;
        if (Rules is { } rules && ((rules.Edits.Traits | (hasBackendRules ? rules.Target.Traits : 0)) & RuleTraits.Rewrite) != 0)
            return true;
        if (IsPattern)
            return false;
        var rest = received[Prefix.Length..];
        return rewritten.Length > rest.Length && rewritten.EndsWith(rest);
    }

    /// <summary>Whether this path's backend already has the keys of the other path.</summary>
    public bool Includes(LoopPath other) => Settings.Includes.Contains(other.Settings.Backend);

    /// <param name="path">Normalized.</param>
    public bool Matches(ReadOnlySpan<byte> path) => _pattern is null ? IsAtOrBelow(path, Prefix) : _pattern.IsMatch(path);

    /// <param name="path">A <see cref="LoosePath"/>.</param>
    public bool MatchesLoosely(ReadOnlySpan<byte> path) =>
        _loosePattern is null ? IsAtOrBelow(path, _loosePrefix) : _loosePattern.IsMatch(path);

    bool IPathGuard.Covers(ReadOnlySpan<byte> path) => Matches(path) || MatchesLoosely(path);

    private static bool IsAtOrBelow(ReadOnlySpan<byte> path, ReadOnlySpan<byte> prefix) =>
        path.StartsWith(prefix) && (path.Length == prefix.Length || path[prefix.Length] == '/');
}
