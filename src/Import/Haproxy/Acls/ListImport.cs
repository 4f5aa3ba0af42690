using System.Collections.Concurrent;
using System.Collections.Immutable;
using HaActors.Config.Routing;
using HaActors.Net.Files;
using HaActors.Proxy.Matching;

namespace HaActors.Import.Haproxy.Acls;

/// <summary>Translates tests of pattern files and maps to conditions that read the same files, so that a reload applies edits.</summary>
internal sealed class ListImport(ImportWarnings warnings)
{
    private const int MaxShownEntries = 5;

    private static readonly string[] Methods = ["str", "beg", "end", "sub", "reg", "dir", "dom", "ip", "int", "found"];

    private readonly HashSet<string> _inspected = [];

    // An ACL is translated for each rule that uses it, and its file may be large.
    private readonly ConcurrentDictionary<string, ImmutableArray<string>?> _entries = [];
    private readonly ConcurrentDictionary<string, string?> _errors = [];

    /// <summary>The files whose entries were copied into rules, each with the first such line.</summary>
    public OrderedDictionary<string, Statement> Copied { get; } = [];

    public static bool IsMap(SampleCall converter) => converter.Name.Split('_')[0] == "map";

    public ImmutableArray<string>? TryRead(string file) => _entries.GetOrAdd(file, PatternFile.TryReadLines);

    /// <summary>Returns one line for each file and one for the other patterns. Null if a node cannot evaluate the test.</summary>
    /// <param name="reason">Why the result is null.</param>
    public ImmutableArray<AclLine>? TryKeepFiles(Sample sample, string match, AclPatterns patterns, FrontendFacts facts, out string? reason)
    {
        reason = "a node cannot read a file for this test";
        // HAProxy reads a text as a number, which is true unless it is 0.
        if (patterns is { Match: "bool", IsEmpty: true } && sample is { Fetch.Name: "str", Converters: [.., var last] } && IsMap(last))
            (match, patterns) = ("reg", new AclPatterns("reg", [new AclPattern("^[-+]?0*[1-9]", IgnoresCase: false)], []));
        if ((match == "int" && sample.Fetch.Name != "dst_port") || TryFormatCriterion(sample, match, facts) is not { } criterion)
            return null;

        var isText = match is not ("ip" or "int");
        var lines = patterns.Files.Select(file => new AclLine(
            criterion, file.IgnoresCase && isText, file.IsMap ? ["-M", "-f", file.Name] : ["-f", file.Name])).ToList();
        var values = patterns.All.Select(pattern => (match == "ip" ? ImportNetworks.TryNormalize(pattern.Text) : null) ?? pattern.Text);
        if (!patterns.All.IsEmpty || match == "found")
            lines.Add(new AclLine(criterion, patterns.All is [{ IgnoresCase: true }, ..] && isText, [.. values]));
        reason = lines.Select(line => _errors.GetOrAdd($"{line}", FindError)).FirstOrDefault(error => error is not null);
        return reason is null && lines.Count > 0 ? [.. lines] : null;
    }

    /// <summary>Translates <c>-m int</c> for a sample that is a text. Returns null if a node cannot evaluate the test.</summary>
    public ImmutableArray<AclLine>? TryCompareIntegers(Sample sample, ImmutableArray<string> patterns, FrontendFacts facts) =>
        TryFormatCriterion(sample, "int", facts) is { } criterion && !sample.IsAddress
        && HeaderNumberImport.TryTranslate(criterion, patterns) is { } lines
        && lines.All(line => _errors.GetOrAdd($"{line}", FindError) is null)
            ? lines
            : null;

    /// <summary>Returns the patterns of a test, including the present entries of its files.</summary>
    public ImmutableArray<AclPattern> Copy(AclPatterns patterns) =>
    [
        .. from file in patterns.Files
           from entry in TryRead(file.Name) ?? []
           select new AclPattern(file.IsMap ? entry.Split([' ', '\t'], 2)[0] : entry, file.IgnoresCase),
        .. patterns.All,
    ];

    public void ReportCopies(AclPatterns patterns, Statement at, string? reason)
    {
        foreach (var file in patterns.Files)
        {
            Copied.TryAdd(file.Name, at);
            warnings.AddChanged(at, file.Name, $"its entries were copied to acls, so edits of the file have no effect: {reason}.");
        }
    }

    /// <summary>HAProxy keeps the spaces at the end of a pattern, but not those after the key of a map.</summary>
    public void ReportTrailingSpaces(AclPatterns patterns, string match, Statement at)
    {
        foreach (var file in patterns.Files.Where(file => match is not ("ip" or "int") && !file.IsMap && _inspected.Add(file.Name)))
        {
            var numbers = InputFile.ReadText(file.Name, InputFile.MaxBytes).Split('\n').Index()
                .Where(line => line.Item.TrimEnd('\r').TrimStart() is [not '#', .., ' ' or '\t']).Select(line => line.Index + 1).ToList();
            if (numbers.Count > 0)
            {
                warnings.AddNeedsAction(at, file.Name, $"a node ignores the trailing spaces in line {Abridge(numbers)}. HAProxy compares "
                    + "them too, so these entries now match other texts. Where a space is meant, write the value in quotes in the rule.");
            }
        }
    }

    /// <summary>HAProxy's <c>hdr</c> compares only the values between commas, whereas a node also compares the whole header.</summary>
    public void ReportCommas(AclPatterns patterns, Statement at)
    {
        var sources = patterns.Files.Where(file => HasComma(patterns with { All = [], Files = [file] })).Select(file => file.Name)
            .Concat(HasComma(patterns with { Files = [] }) ? [$"{at}"] : []);
        foreach (var source in sources)
        {
            warnings.AddLoss(at, source, "an entry with a comma never matches hdr in HAProxy, but does on a node. Delete such entries, or "
                + "write req.fhdr if they are meant to match.");
        }

        // HAProxy does not split a quoted string.
        bool HasComma(AclPatterns part) => Copy(part).Any(pattern => pattern.Text.Split('"')[0].Contains(','));
    }

    /// <summary>Names the regular expressions that a node cannot match, if they are why a test has no translation.</summary>
    public static Formula BlameExpressions(AclPatterns patterns, Formula.Unknown unknown)
    {
        const string Rule = "a node's regular expressions have .NET's syntax without lookaround and backreferences";
        List<string> entries =
        [
            .. from file in patterns.Files
               from line in InputFile.ReadLines(file.Name)
               let text = file.IsMap ? line.Text.Split([' ', '\t'], 2)[0] : line.Text
               where !IsSupported(text)
               select $"{file.Name}:{line.Number} ({text})",
        ];
        if (entries.Count > 0)
            return unknown with { Reason = $"{Rule}, which rules out {Abridge(entries)}", Cause = BlockerCause.ListEntry };
        return patterns.All.All(pattern => IsSupported(pattern.Text)) ? unknown : unknown with { Reason = Rule };
    }

    private static string? TryFormatCriterion(Sample sample, string match, FrontendFacts facts)
    {
        if (sample.Converters.IsEmpty && (sample.Fetch.Name, match) is ("src", "ip") or ("dst_port", "int"))
            return sample.Fetch.Name.Replace('_', '-');

        if (sample is { Fetch: { Name: "hdr" or "hdr_ip", Arguments: [var header, var position and ("1" or "-1")] }, Converters: [] }
            && match == "ip")
        {
            return $"fhdr-ip({header}),field({position},,),ip";
        }

        ImmutableArray<AclPattern> none = [];
        var location = sample.Fetch.Name switch
        {
            "query" => new SampleLocation("query"),
            "str" => new SampleLocation($"{sample.Fetch}"),
            _ => TextSample.TryLocate(sample with { Converters = [] }, facts.IsHttp, ref none),
        };
        if (location is not { IsWhole: true } || !Methods.Contains(match))
            return null;
        var converters = ConverterImport.ListFor(sample, facts.HaproxyVersion).Select(call => $"{call}").ToList();
        if (sample.Converters.Any(call => call.Name == "field" && ConverterImport.MayFindNothing(call)))
            converters.Insert(0, "if_found");
        if (sample.Fetch.Name == "hdr_ip")
            converters.Insert(0, "ip");
        // HAProxy compares the address that a text starts with.
        if (match == "ip" && !sample.IsAddress)
            converters.Add("ipmask(32,128)");
        return string.Join(',', converters.Prepend(location.CriterionFor(match == "str" ? "" : $"-{match}")));
    }

    private static bool IsSupported(string expression)
    {
        try
        {
            Patterns.Validate(PosixClasses.Expand(expression), ignoreCase: false);
            return true;
        }
        catch (Exception error) when (error is ArgumentException or NotSupportedException)
        {
            return false;
        }
    }

    private static string Abridge<T>(List<T> items) => string.Join(", ", items.Take(MaxShownEntries))
        + (items.Count > MaxShownEntries ? $" and {items.Count - MaxShownEntries} more" : "");

    private static string? FindError(string condition)
    {
        try
        {
            ConditionTable.Parse([.. RuleTokenizer.Split(condition) ?? []], _ => { });
            return null;
        }
        catch (Exception error) when (error is FormatException or ArgumentException or NotSupportedException)
        {
            return error.Message;
        }
    }
}
