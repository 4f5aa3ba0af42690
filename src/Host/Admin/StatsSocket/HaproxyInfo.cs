using System.Text.Json;
using HaActors.Actors.Admin.Haproxy;
using HaActors.Host.Commands;

namespace HaActors.Host.Admin.StatsSocket;

/// <summary><c>show info</c>: reports the node and its process with HAProxy's field names and numbers.</summary>
internal sealed class HaproxyInfo(StatsSocketContext source)
{
    public async Task<string> ShowAsync(string[] words, StatsSocketSessionState session)
    {
        var fields = HaproxyProcess.ListFields((await source.ReadFreshStatsAsync()).Counters, source.Node).Select(ToColumn);
        return words.FirstOrDefault() switch
        {
            "typed" => string.Concat(fields.Select(field => HaproxyFields.FormatTyped("", field))),
            "json" => $"{JsonSerializer.Serialize(fields.Select(field => HaproxyFields.ToJson(field)))}\n",
            _ => string.Concat(fields.Select(field => $"{field.Column.Name}: {field.Value}\n")),
        };
    }

    private static (int Place, HaproxyColumn Column, string Value) ToColumn(HaproxyProcessField field)
    {
        var type = field.Value is not long number ? "str" : number > uint.MaxValue ? "u64" : "u32";
        return (field.Position, new HaproxyColumn(field.Name, field.Tag, type), FormattableString.Invariant($"{field.Value}"));
    }
}
