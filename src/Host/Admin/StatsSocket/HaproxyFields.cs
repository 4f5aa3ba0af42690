using System.Collections.Immutable;
using System.Text.Json;
using HaActors.Actors.Admin.Haproxy;

namespace HaActors.Host.Admin.StatsSocket;

/// <summary>Fields in HAProxy's typed and JSON forms (HAProxy management.txt, sections 9.2 and 9.3, "show stat").</summary>
internal static class HaproxyFields
{
    private static readonly Dictionary<char, string> Origins = ParseTagNames("M:Metric S:Status K:Key C:Config P:Product");

    private static readonly Dictionary<char, string> Natures =
        ParseTagNames("A:Age a:Avg C:Counter D:Duration G:Gauge L:Limit M:Max m:Min N:Name O:Output R:Rate T:Time");

    private static readonly Dictionary<char, string> Scopes = ParseTagNames("C:Cluster S:Service P:Process Y:System");

    /// <summary>Returns the fields that have a value, each with its column index.</summary>
    public static IEnumerable<(int Place, HaproxyColumn Column, string Value)> NonEmpty(
        ImmutableArray<HaproxyColumn> columns, ImmutableArray<string> values) =>
        columns.Select((column, i) => (i, column, values[i])).Where(field => field.Item3.Length > 0 && field.column.Name != "-");

    /// <param name="prefix">Identifies the field's object and ends with a dot. Empty for the process.</param>
    public static string FormatTyped(string prefix, (int Place, HaproxyColumn Column, string Value) field) =>
        $"{prefix}{field.Place}.{field.Column.Name}.1:{field.Column.Tag}:{field.Column.Type}:{field.Value}\n";

    /// <param name="owner">Ordered properties that identify the field's object. Empty for the process.</param>
    public static Dictionary<string, object> ToJson(
        (int Place, HaproxyColumn Column, string Value) field, params (string Key, object Value)[] owner)
    {
        var (place, column, value) = field;
        var json = owner.ToDictionary(each => each.Key, each => each.Value);
        json["field"] = new { pos = place, name = column.Name };
        json["processNum"] = 1;
        json["tags"] = new { origin = Origins[column.Tag[0]], nature = Natures[column.Tag[1]], scope = Scopes[column.Tag[2]] };
        json["value"] =
            new { type = column.Type, value = column.Type == "str" ? (object)value : JsonSerializer.Deserialize<JsonElement>(value) };
        return json;
    }

    private static Dictionary<char, string> ParseTagNames(string words) =>
        words.Split(' ').ToDictionary(word => word[0], word => word[2..]);
}
