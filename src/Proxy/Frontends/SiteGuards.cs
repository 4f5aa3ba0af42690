using HaActors.Net.Model;
using HaActors.Proxy.Matching;

namespace HaActors.Proxy.Frontends;

/// <summary>
/// Finds the guards and limits of the entries of a site that apply to a path. A pattern never lifts a guard that a path sets, and that of a
/// later pattern only from inside it. Allocates nothing. Used by one thread.
/// </summary>
/// <param name="paths">The last is the site.</param>
/// <param name="buffer">Scratch space, one byte longer than the longest path.</param>
internal sealed class SiteGuards(LoopPath[] paths, PathReadings readings, byte[] buffer)
{
    private const GuardKinds Liftable =
        GuardKinds.Deny | GuardKinds.Allow | GuardKinds.Password | GuardKinds.Token | GuardKinds.Login | GuardKinds.BackendRules;

    private readonly LoopPath[] _restricted = Array.FindAll(paths[..^1], path => path.IsRestricted);
    private readonly bool _hasExemptions = paths[..^1].Any(path => path.Settings.Lifts != GuardKinds.None);
    private readonly List<LoopPath> _entries = [];
    private readonly List<LoopPath> _lifting = [];
    private readonly List<(LoopPath Path, GuardKinds Kinds, bool IsLimited)> _found = [];

    /// <summary>Lists the entries that match a normalized path. The last is the site.</summary>
    public void FindEntries(ReadOnlySpan<byte> path, List<LoopPath> entries)
    {
        entries.Clear();
        foreach (var each in paths.AsSpan(..^1))
        {
            if (each.Matches(path))
                entries.Add(each);
        }

        entries.Add(paths[^1]);
    }

    /// <summary>Adds those of one normalized path.</summary>
    /// <param name="ofSite">The kinds for which the site's own guard counts.</param>
    public void AddExact(ReadOnlySpan<byte> path, GuardKinds ofSite, PathMatches matches)
    {
        _found.Clear();
        Find(path, ofSite);
        AddFound(matches, ~GuardKinds.None);
    }

    /// <summary>Adds those of a request's path and of its <see cref="PathReadings"/>.</summary>
    /// <param name="sent">The path as the server receives it.</param>
    /// <param name="path">Its normalized form.</param>
    public void AddRequested(ReadOnlySpan<byte> sent, ReadOnlySpan<byte> path, PathMatches matches)
    {
        _found.Clear();
        FindAll(sent, path, ofSite: ~GuardKinds.None, matches);
        AddFound(matches, ~GuardKinds.None);
    }

    /// <summary>
    /// Like <see cref="AddRequested"/>, for a path that a rewrite has led to. Adds only the entries with the request's own servers or
    /// folder, and leaves their written rules to the caller.
    /// </summary>
    /// <returns>True if any of these entries has written rules.</returns>
    public bool AddRewritten(ReadOnlySpan<byte> sent, ReadOnlySpan<byte> path, GuardKinds ofSite, PathMatches matches)
    {
        const GuardKinds written = GuardKinds.Rules | GuardKinds.BackendRules | GuardKinds.NamedRules;
        _found.Clear();
        FindAll(sent, path, ofSite, matches);
        var hasRules = false;
        for (var i = _found.Count - 1; i >= 0; i--)
        {
            if (_found[i].Path == paths[^1] || _found[i].Path.SharesContentWith(matches.Selected!))
                hasRules |= (_found[i].Kinds & written) != 0;
            else
                _found.RemoveAt(i);
        }

        AddFound(matches, ~written);
        return hasRules;
    }

    /// <summary>Adds those of another name of the requested content.</summary>
    public void AddOtherName(ReadOnlySpan<byte> name, ReadingKind kind, PathMatches matches)
    {
        _found.Clear();
        FindOtherName(name, kind, matches);
        AddFound(matches, ~GuardKinds.None);
    }

    /// <summary>Adds those of a route's <see cref="StemNames"/>, once it is known that no file has its name.</summary>
    public void AddStems(ReadOnlySpan<byte> sent, PathMatches matches)
    {
        _found.Clear();
        readings.Load(sent);
        FindStems(matches);
        AddFound(matches, ~GuardKinds.None);
    }

    /// <summary>True if an entry that does not enclose the pattern replaces or lifts the login that the pattern has inherited.</summary>
    private static bool HasOtherLogin(LoopPath pattern, List<LoopPath> entries)
    {
        foreach (var other in entries)
        {
            if ((other.Settings.Replaces & GuardKinds.Login) != 0 && !other.InheritsLogin && !pattern.Includes(other))
                return true;
        }

        return false;
    }

    private void FindAll(ReadOnlySpan<byte> sent, ReadOnlySpan<byte> path, GuardKinds ofSite, PathMatches matches)
    {
        Find(path, ofSite);
        if (_restricted.Length == 0 && !_hasExemptions)
            return;
        readings.Load(sent);
        // Most routers compare the path as it was sent.
        if (!sent.SequenceEqual(path))
            Find(readings.Sent, ofSite);
        for (var i = 0; i < readings.Count; i++)
        {
            // FindSpellings covers the loose forms.
            if (readings.IsLoose(i))
                continue;
            if (readings.KindOf(i) == ReadingKind.Spelling)
                Find(readings[i], ofSite);
            else
                FindOtherName(readings[i], readings.KindOf(i), matches);
        }

        if (matches.Selected is { Backend.Http.FallsBackToServers: true } selected)
            FindPages(selected, matches);
        if (matches.IsRoute || matches.Selected is { Backend.Http: { HasContent: true, Folder: null } })
            FindStems(matches);
    }

    /// <summary>Finds the entries that name the loaded path without its extension. A response stands only for its own name.</summary>
    private void FindStems(PathMatches matches)
    {
        // PHP's scripts are files of the folder.
        var except = matches.Selected is { Backend.Http.FallsBackToServers: true } ? StemKinds.None : StemKinds.Script;
        foreach (var other in _restricted)
        {
            var keys = other.Settings;
            if ((keys.Guards & GuardKinds.Response) != 0 || !readings.HasStemOf(other, except) || matches.Entries.Contains(other))
                continue;
            var isLimited = keys.HasRateLimit && (!matches.MayBeAsset || readings.HasStemOf(other, except | StemKinds.Asset));
            _found.Add((other, keys.Guards & ~FindReplacedByName(), isLimited));
        }
    }

    /// <summary>The guards that an entry for exactly the loaded path replaces, if that has an extension.</summary>
    private GuardKinds FindReplacedByName()
    {
        foreach (var entry in paths)
        {
            if (!entry.IsPattern && readings.Sent.SequenceEqual(entry.Prefix) && StemNames.Measure(entry.Prefix) > 0)
                return entry.Settings.Replaces & Liftable;
        }

        return GuardKinds.None;
    }

    /// <summary>Finds the entries that name the requested page differently on the same servers.</summary>
    private void FindPages(LoopPath selected, PathMatches matches)
    {
        foreach (var other in _restricted)
        {
            if (readings.HasPageOf(other) && !matches.Entries.Contains(other) && other.SharesContentWith(selected))
                _found.Add((other, other.Settings.Guards & ~FindReplacedByName(), other.Settings.HasRateLimit));
        }
    }

    /// <summary>Leaves out the entries that match the request itself, because an exemption from those holds.</summary>
    private void FindOtherName(ReadOnlySpan<byte> name, ReadingKind kind, PathMatches matches)
    {
        var first = _found.Count;
        Find(name, ofSite: GuardKinds.None);
        for (var i = _found.Count - 1; i >= first; i--)
        {
            var (path, kinds, isLimited) = _found[i];
            if (matches.Entries.Contains(path))
                _found.RemoveAt(i);
            else if (kind == ReadingKind.Route && (path.Settings.ClosesFolder || path.Settings.IsInternal))
                _found[i] = (path, kinds & ~GuardKinds.Response, isLimited);
        }
    }

    private void Find(ReadOnlySpan<byte> path, GuardKinds ofSite)
    {
        FindEntries(path, _entries);
        _lifting.Clear();
        GuardKinds byPaths = default, byPatterns = default;
        foreach (var entry in _entries)
        {
            var keys = entry.Settings;
            if (entry == paths[^1])
            {
                _found.Add((entry, keys.Guards & ofSite & ~(byPaths | byPatterns), false));
                break;
            }

            var ignored = entry is { IsPattern: true, InheritsLogin: true } && HasOtherLogin(entry, _entries) ? GuardKinds.Login : default;
            _found.Add((entry, keys.Guards & ~ignored & ~(entry.IsPattern ? FindLifted(entry) : byPaths), keys.HasRateLimit));
            if (!entry.IsPattern)
            {
                byPaths |= keys.Replaces;
            }
            else if (keys.Role == PathRole.Target || (keys.Replaces != GuardKinds.None && !ScriptPaths.MayEndEarlier(path, keys.Prefix)))
            {
                byPatterns |= keys.Replaces & ~ignored;
                _lifting.Add(entry);
            }
        }

        if (_restricted.Length > 0)
            FindSpellings(path);
    }

    /// <summary>The guards of a pattern that the earlier matching patterns lift.</summary>
    private GuardKinds FindLifted(LoopPath pattern)
    {
        var lifted = GuardKinds.None;
        foreach (var earlier in _lifting)
        {
            if (earlier.Settings.ExemptFrom.Contains(pattern.Settings.Backend))
                lifted |= earlier.Settings.Lifts;
        }

        return lifted;
    }

    /// <summary>
    /// Finds the entries that a server could take the request for. A spelling only adds their guards and limits, because on another server
    /// it is a different resource.
    /// </summary>
    private void FindSpellings(ReadOnlySpan<byte> path)
    {
        var loose = LoosePath.Write(path, buffer);
        foreach (var other in _restricted)
        {
            if (!_entries.Contains(other) && (other.MatchesLoosely(loose) || (other.IsPattern && other.MatchesLoosely(path))))
                _found.Add((other, other.Settings.Guards, other.Settings.HasRateLimit));
        }
    }

    private void AddFound(PathMatches matches, GuardKinds wanted)
    {
        foreach (var (path, _, isLimited) in _found)
        {
            if (isLimited)
                matches.AddLimit(path);
        }

        // By kind, so that a client from a closed network is never asked for a password.
        for (var kind = GuardKinds.Deny; kind <= GuardKinds.NamedRules; kind = (GuardKinds)((int)kind << 1))
        {
            for (var i = _found.Count - 1; i >= 0; i--)
            {
                if ((_found[i].Kinds & wanted & kind) != 0)
                    matches.AddGuard(_found[i].Path, kind);
            }
        }
    }
}
