using System.Text;
using HaActors.Net.Folders;
using HaActors.Net.Htaccess;
using HaActors.Net.Model;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Folders;
using HaActors.Proxy.Frontends;
using HaActors.Proxy.Matching;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Listings;

/// <summary>
/// Omits the entries with a login or a response that their folder lacks, and collects those that another guard may refuse to some
/// clients. The latter are shown, unless the key has a selection. Used by one disk thread.
/// </summary>
internal sealed class ListingFilter
{
    private const GuardKinds ForAllClients = GuardKinds.Password | GuardKinds.Token | GuardKinds.Login | GuardKinds.Response;
    private const GuardKinds AccessKeys = ForAllClients | GuardKinds.Deny | GuardKinds.Allow;

    // A name of 255 bytes, each of them escaped, and slashes.
    private const int MaxNameLength = 800;

    private readonly SiteGuards? _guards;
    private readonly ListingKey _key;
    private readonly byte[] _written, _normalized;
    private readonly PathMatches _matches = new();
    private readonly HashSet<(string Entry, GuardKinds Kind)> _passed = [];
    private readonly Dictionary<Verdict, CompiledVerdict> _verdicts = new(ReferenceEqualityComparer.Instance);
    private readonly HashSet<string>? _admitted;
    private readonly bool _hasPathRules;

    public ListingFilter(LoopSite? site, ListingKey key)
    {
        var maxLength = Math.Max(key.Url.Length, key.OwnUrl.Length) + MaxNameLength;
        _guards = site is { Settings.Paths.Length: > 1 } ? site.CopyGuards(new PathReadings(), new byte[maxLength]) : null;
        _key = key;
        _written = new byte[maxLength];
        _normalized = new byte[maxLength];
        _admitted = key.Selection?.ListAdmitted();
        List<HttpRule> rules = [.. key.Rules.Frontend, .. key.Rules.Backend];
        foreach (var url in new[] { key.Url, key.OwnUrl })
        {
            for (FindGuards(url, "", AccessKeys); _matches.NextGuard is var (path, kind); _matches.PassGuard())
            {
                _passed.Add((path.Settings.Backend, kind));
                rules.AddRange(path.Backend.Http?.WrittenRules ?? []);
            }
        }

        _hasPathRules = rules.Exists(rule => rule.Action.Refuses) && rules.Exists(MayDependOnPath);
    }

    /// <summary>The entries so far that only some clients may see. Empty if the key has a selection.</summary>
    public List<GuardedEntry> Guarded { get; } = [];

    /// <param name="link">See <see cref="ListingPage.LinkTo"/>.</param>
    public bool Shows(FolderEntry entry, string link)
    {
        var further = FindFurtherGuards(_key.OwnUrl, link) | (_key.Url == _key.OwnUrl ? default : FindFurtherGuards(_key.Url, link));
        if ((further & ForAllClients) != 0 || (!entry.IsFolder && PrivateFiles.IsHidden(_key.Folder, entry.Name)))
            return false;
        if (further == GuardKinds.None && !_hasPathRules && entry.Verdict is null)
            return true;
        if (_admitted is not null)
            return _admitted.Contains(link);
        Guarded.Add(new GuardedEntry(link, entry.Verdict is null ? null : Compile(entry.Verdict)));
        return true;
    }

    /// <summary>An action that edits the request may copy the path into a header that a guard tests.</summary>
    private static bool MayDependOnPath(HttpRule rule) => rule.Action.Script is not null
        || !(rule.Action.Refuses || rule.Action.Has(ActionTraits.Exempts) || rule.Action.Counter is not null)
        || rule.When?.Leaves.Any(leaf => leaf is not (HttpCondition.Rate or HttpCondition.TrackedRate) && GuardCondition.ReadsPath(leaf))
            == true;

    private CompiledVerdict Compile(Verdict verdict) => _verdicts.GetValueOrDefault(verdict) ?? (_verdicts[verdict] = new(verdict));

    private GuardKinds FindFurtherGuards(string folder, string link)
    {
        if (_guards is null)
            return GuardKinds.None;
        var further = FindFurtherGuards(folder, link, AccessKeys);
        // A request also passes the guards of a compressed file's original, and of a page's other name.
        var original = Path.GetExtension(link) is ".gz" or ".br" or ".zst" ? Path.ChangeExtension(link, null) : link;
        if (original != link)
            further |= FindFurtherGuards(folder, original, ofSite: GuardKinds.None);
        var extension = _key.Folder.PageExtension;
        if (extension.Length > 0 && original.EndsWith(extension, StringComparison.Ordinal))
            further |= FindFurtherGuards(folder, original[..^extension.Length], ofSite: GuardKinds.None);
        return further;
    }

    private GuardKinds FindFurtherGuards(string folder, string link, GuardKinds ofSite)
    {
        var further = GuardKinds.None;
        for (FindGuards(folder, link, ofSite); _matches.NextGuard is var (path, kind); _matches.PassGuard())
        {
            if (!_passed.Contains((path.Settings.Backend, kind)))
                further |= kind;
        }

        return further;
    }

    private void FindGuards(string folder, string link, GuardKinds ofSite)
    {
        var length = Encoding.Latin1.GetBytes(folder + link, _written);
        length = UriNormalizer.NormalizePath(_written.AsSpan(0, length), _normalized, out _);
        _matches.Clear();
        _guards?.AddExact(_normalized.AsSpan(0, length), ofSite, _matches);
    }
}
