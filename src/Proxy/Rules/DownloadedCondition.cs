using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using HaActors.Net.Files;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Limits;

namespace HaActors.Proxy.Rules;

/// <summary>
/// A test of a downloaded list. Its entries come from a file that the node derives from the copy, so a new copy recompiles exactly the
/// frontends and backends that use it.
/// </summary>
internal sealed class DownloadedCondition : CompiledCondition
{
    private static readonly ConditionalWeakTable<byte[], HttpCondition> Decoded = [];

    private readonly AddressRanges? _networks;
    private readonly CompiledCondition? _test;
    private readonly ListUse _use;
    private readonly bool _isAbsent;

    public DownloadedCondition(ListUse use, RuleEnvironment environment)
    {
        (_use, _isAbsent) = (use, IsAbsent(use));
        if (use.Form == ListForm.Networks)
            _networks = ReadNetworks(use);
        else if (use.Form != ListForm.Absence)
            _test = Compile(Decoded.GetValue(Read(use), Decode), environment);
    }

    private static JsonSerializerOptions Json => field ??= new()
    {
        TypeInfoResolver = new DefaultJsonTypeInfoResolver().WithAddedModifier(OmitComputedProperties),
    };

    /// <summary>Writes the file of a use that has values.</summary>
    public static byte[] Encode(HttpCondition condition) => JsonSerializer.SerializeToUtf8Bytes(condition, Json);

    /// <summary>True if a condition matches only as a precaution, because one of its block lists has no copy.</summary>
    public static bool LacksBlockList(HttpCondition? condition) =>
        condition?.ListDownloads().Any(use => use.Blocks && IsAbsent(use)) == true;

    /// <summary>Reads the files of a condition, so that a <see cref="FileSnapshot"/> records them.</summary>
    public static void ReadFiles(HttpCondition? condition) => ReadFiles(condition?.ListDownloads() ?? []);

    /// <inheritdoc cref="ReadFiles(HttpCondition?)"/>
    public static void ReadFiles(IEnumerable<ListUse> uses)
    {
        foreach (var use in uses)
        {
            Read(use);
            IsAbsent(use);
        }
    }

    /// <summary>True if the list has no copy, and is not optional.</summary>
    public static bool IsAbsent(ListUse use) => Read(ListUse.AbsenceOf(use.Source)).Length > 0;

    public static AddressRanges ReadNetworks(ListUse use) => NetworkLines.Compile(Read(use));

    public override bool Evaluate(in MessageView message)
    {
        var matches = _networks is null ? _test?.Evaluate(message) ?? _isAbsent : Contains(_networks, message);
        if (message.Client.Trace is { IsPreview: false } trace && (_isAbsent || _use.Form != ListForm.Absence))
            AddStep(trace, matches);
        return matches;
    }

    private static bool Contains(AddressRanges networks, in MessageView message)
    {
        var source = message.Source;
        return networks.Contains(source.AddressBytes);
    }

    private static byte[] Read(ListUse use) => ListSource.Of(use.File).ReadBytes();

    private static HttpCondition Decode(byte[] json) =>
        json.Length == 0 ? new HttpCondition.Any([]) : JsonSerializer.Deserialize<HttpCondition>(json, Json)!;

    private static void OmitComputedProperties(JsonTypeInfo type)
    {
        foreach (var computed in type.Properties.Where(each => each.Set is null).ToList())
            type.Properties.Remove(computed);
    }

    // A guard tests each reading of the path.
    private void AddStep(RouteTrace trace, bool matches)
    {
        var result = matches ? "matches" : "does not match";
        var text = $"{_use.Title} {(_isAbsent ? "has no copy" : result)}";
        if (trace.Steps.LastOrDefault() != ("list", text))
            trace.Add("list", text);
    }
}
