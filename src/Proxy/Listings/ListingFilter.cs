using System.Text;
using HaActors.Net.Folders;
using HaActors.Net.Htaccess;
using HaActors.Net.Model;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Folders;
using HaActors.Proxy.Frontends;

namespace HaActors.Proxy.Listings;

/// <summary>
/// Omits the entries that have an access key or a refusing rule which their folder lacks. The result is thus the same for all visitors who
/// have passed the folder's guards. Used by one disk thread.
/// </summary>
internal sealed class ListingFilter
{
    private const GuardKinds AccessKeys = GuardKinds.Deny | GuardKinds.Allow | GuardKinds.Password | GuardKinds.Login | GuardKinds.Response;
    private const GuardKinds WrittenRules = GuardKinds.Rules | GuardKinds.BackendRules | GuardKinds.NamedRules;

    // A name of 255 bytes, each of them escaped, and slashes.
    private const int MaxNameLength = 800;

    private readonly SiteGuards? _guards;
    private readonly ListingRules _rules;
    private readonly Dictionary<Verdict, bool> _isClosed = new(ReferenceEqualityComparer.Instance);
    private readonly ListingKey _key;
    private readonly byte[] _written, _normalized;
    private readonly PathMatches _matches = new();
    private readonly HashSet<(string Entry, GuardKinds Kind)> _passed = [];

    private ListingFilter(LoopSite? site, ListingKey key)
    {
        var maxLength = Math.Max(key.Url.Length, key.OwnUrl.Length) + MaxNameLength;
        _guards = site?.CopyGuards(maxLength);
        _rules = new ListingRules(key.Host, maxLength);
        _rules.Pass([.. key.Rules.Frontend, .. key.Rules.Backend]);
        _key = key;
        _written = new byte[maxLength];
        _normalized = new byte[maxLength];
        foreach (var url in new[] { key.Url, key.OwnUrl })
        {
            for (FindGuards(url, "", AccessKeys); _matches.NextGuard is var (path, kind); _matches.PassGuard())
            {
                _passed.Add((path.Settings.Backend, kind));
                _rules.Pass(path.Backend.Http?.WrittenRules ?? []);
            }
        }
    }

    /// <summary>Returns null if no entry can be omitted.</summary>
    public static ListingFilter? Create(LoopSite? site, ListingKey key) =>
        site is { Settings.Paths.Length: > 1 } || key.Rules is not ([], []) ? new ListingFilter(site, key) : null;

    /// <param name="link">See <see cref="ListingPage.LinkTo"/>.</param>
    public bool Shows(FolderEntry entry, string link) =>
        !IsPrivate(entry) && IsOpen(_key.OwnUrl, link) && (_key.Url == _key.OwnUrl || IsOpen(_key.Url, link));

    private bool IsPrivate(FolderEntry entry)
    {
        if (!entry.IsFolder && PrivateFiles.IsHidden(_key.Folder, entry.Name))
            return true;
        const GuardKinds admitting = GuardKinds.Allow | GuardKinds.Password | GuardKinds.Login;
        if (entry.Verdict is not { } verdict || _passed.Any(guard => (guard.Kind & admitting) != 0))
            return false;
        if (!_isClosed.TryGetValue(verdict, out var isClosed))
            _isClosed[verdict] = isClosed = new CompiledVerdict(verdict).IsPrivate;
        return isClosed;
    }

    private bool IsOpen(string folder, string link)
    {
        if (HasFurtherGuard(folder, link, AccessKeys))
            return false;
        // A request also passes the guards of a compressed file's original, and of a page's other name.
        var original = Path.GetExtension(link) is ".gz" or ".br" or ".zst" ? Path.ChangeExtension(link, null) : link;
        if (original != link && HasFurtherGuard(folder, original, ofSite: GuardKinds.None))
            return false;
        var extension = _key.Folder.PageExtension;
        return extension.Length == 0 || !original.EndsWith(extension, StringComparison.Ordinal)
            || !HasFurtherGuard(folder, original[..^extension.Length], ofSite: GuardKinds.None);
    }

    private bool HasFurtherGuard(string folder, string link, GuardKinds ofSite)
    {
        var entry = FindGuards(folder, link, ofSite);
        for (; _matches.NextGuard is var (path, kind); _matches.PassGuard())
        {
            if ((kind & AccessKeys) != 0 && !_passed.Contains((path.Settings.Backend, kind)))
                return true;
            if ((kind & WrittenRules) != 0 && _rules.Refuses(path.Backend.Http?.WrittenRules ?? [], folder, entry))
                return true;
        }

        return _rules.Refuses(_key.Rules.Frontend, folder, entry) || _rules.Refuses(_key.Rules.Backend, folder, entry);
    }

    /// <returns>The normalized path.</returns>
    private string FindGuards(string folder, string link, GuardKinds ofSite)
    {
        var length = Encoding.Latin1.GetBytes(folder + link, _written);
        length = UriNormalizer.NormalizePath(_written.AsSpan(0, length), _normalized, out _);
        _matches.Clear();
        _guards?.AddExact(_normalized.AsSpan(0, length), ofSite, _matches);
        return Encoding.Latin1.GetString(_normalized, 0, length);
    }
}
