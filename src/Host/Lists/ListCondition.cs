using System.Collections.Immutable;
using System.Net;
using HaActors.Config.Routing;
using HaActors.Net.Files;
using HaActors.Net.Model;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Limits;

namespace HaActors.Host.Lists;

/// <summary>
/// A condition that reads list files. It is parsed again with the changed entries, so that an added entry means exactly what it would mean
/// in the file. Not thread-safe.
/// </summary>
/// <param name="maps">The files that converters may read.</param>
internal sealed class ListCondition(ListOrigin origin, FileSnapshot maps)
{
    private readonly string[] _words = [.. origin.Words];

    public string Key => origin.Key;

    /// <summary>By the path in the condition.</summary>
    public Dictionary<string, RuntimeList> Lists { get; } = [];

    /// <summary>The stages at which rules evaluate it.</summary>
    public HashSet<RuleKind> Scopes { get; } = [];

    public bool IsLive => Lists.Values.Any(list => list.IsLive);

    /// <inheritdoc cref="ListOrigin.ReadsMap"/>
    public bool ReadsMap => origin.ReadsMap;

    /// <summary>Null unless it compares texts or addresses.</summary>
    public HttpMatch? Match => Sample switch
    {
        HttpCondition.Source => HttpMatch.Address,
        HttpCondition.Text text => text.Match,
        _ => null,
    };

    /// <summary>The condition with one entry.</summary>
    private HttpCondition Sample => field ??= Replay(() => ConditionTable.ParseSample(_words));

    /// <summary>True if only the keys of the list's entries count.</summary>
    public bool ReadsKeysOf(RuntimeList list) => origin.KeyFiles.Any(file => Lists[file] == list);

    /// <exception cref="ListException">The condition cannot have this entry.</exception>
    public void Validate(RuntimeList list, ListEntry entry)
    {
        if (list.IsMap && entry.Key.AsSpan().ContainsAny(' ', '\t'))
            throw new ListException("A key of this map cannot contain spaces.");
        if (Match == HttpMatch.Address)
        {
            if (Networks.ParseListEntry(entry.Key) is null)
                throw new ListException($"'{entry.Key}' is not a valid IPv4 or IPv6 address.") { IsMalformed = IsMalformed(entry.Key) };
            return;
        }

        try
        {
            foreach (var leaf in Parse(list, [entry]).Leaves)
                ValidateLeaf(leaf);
        }
        catch (Exception error) when (error is FormatException or ArgumentException or NotSupportedException)
        {
            var reason = Lists.Keys.Aggregate(error.Message, (text, file) => text.Replace($"{file}:0: ", "", StringComparison.Ordinal));
            throw new ListException($"{reason.ReplaceLineEndings(" ").TrimEnd('.')}.");
        }
    }

    /// <summary>Describes the condition with the current entries of all its lists.</summary>
    public ConditionChange DescribeWhole()
    {
        var lists = Lists.Values.Distinct().ToList();
        var inline = Parse(list: null, []);
        if (Match != HttpMatch.Address)
        {
            var parts = lists.SelectMany(list => list.Entries.Segments, ToPart);
            return new ConditionChange(Key, IsWhole: true, [new ConditionPart("inline", inline), .. parts], Addresses: null);
        }

        var written = inline switch
        {
            HttpCondition.Source source => source.Networks,
            HttpCondition.Text text => text.Values.Select(value => IPNetwork.Parse(value)),
            _ => [],
        };
        ImmutableArray<IPNetwork> all = [.. written, .. ToNetworks(lists.SelectMany(list => list.Entries.All))];
        return new ConditionChange(Key, IsWhole: true, [], new AddressChange(Sample, all, []));
    }

    public ConditionChange Describe(RuntimeList list, ListDelta delta) => Match == HttpMatch.Address
        ? new ConditionChange(Key, IsWhole: false, [], new AddressChange(Sample, ToNetworks(delta.Added), ToNetworks(delta.Removed)))
        : new ConditionChange(Key, IsWhole: false, [.. delta.Segments.Select(segment => ToPart(list, segment))], Addresses: null);

    // HAProxy accepts two forms that a node refuses: an IPv4 address with octal numbers, and a mask with gaps.
    private static bool IsMalformed(string invalid)
    {
        var parts = invalid.Split('/');
        if (parts[0].Count('.') != 3 || !IPAddress.TryParse(parts[0], out _))
            return true;
        var isOctal = Networks.ParseListEntry(parts[0]) is null;
        return !isOctal && !(parts.Length == 2 && parts[1].Count('.') == 3);
    }

    private static ImmutableArray<IPNetwork> ToNetworks(IEnumerable<ListEntry> entries) =>
        [.. entries.Select(entry => NetworkListReader.TryParseLine(entry.Key, out var network) ? network : null).OfType<IPNetwork>()];

    // The proxy prepares for other conditions when it compiles their frontend. An empty list has escaped the check of its scope.
    private void ValidateLeaf(HttpCondition leaf)
    {
        if (leaf is not (HttpCondition.Text or HttpCondition.Port or HttpCondition.Status or HttpCondition.HeaderCount))
            throw new FormatException($"Entries for {_words[0]} cannot be added through the socket. Change the file and reload");
        foreach (var scope in Scopes)
            RuleReader.ValidateConditionScope(leaf, scope);
    }

    private ConditionPart ToPart(RuntimeList list, ListSegment segment) =>
        new($"{segment.Id} {list.Name}", segment.Entries.Count == 0 ? null : Parse(list, segment.Entries));

    /// <summary>Parses the condition as if one list had only these entries, and the others had none.</summary>
    private HttpCondition Parse(RuntimeList? list, List<ListEntry> entries) =>
        Replay(() => ConditionTable.ParseWith(_words, file => Lists[file] == list ? entries.ConvertAll(entry => entry.ToLine()) : []));

    private HttpCondition Replay(Func<HttpCondition> parse)
    {
        HttpCondition? condition = null;
        maps.Replay(() => condition = parse());
        return condition!;
    }
}
