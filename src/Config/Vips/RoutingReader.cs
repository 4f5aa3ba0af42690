using HaActors.Config.Syntax;
using HaActors.Net.Model.Vips;

namespace HaActors.Config.Vips;

/// <summary>Reads a VIP's <c>routes</c> and <c>rules</c>.</summary>
internal static class RoutingReader
{
    private const int MaxItems = 1000;

    public static VipSettings Read(Section section, VipSettings vip) => vip with
    {
        Routes = [.. ReadList(section, "routes", VipRoute.ParseWords)],
        Rules = VipRule.AssignPriorities(ReadList(section, "rules", VipRule.ParseWords)),
    };

    private static List<T> ReadList<T>(Section section, string key, Func<string, T> parse)
    {
        List<T> entries = [];
        if (section.Find(key) is not { } list)
            return entries;
        if (list is ConfigList { Items.Length: > MaxItems })
            section.Reading.Fail(list, $"must have at most {MaxItems} items");
        foreach (var item in section.GetList(key))
        {
            try
            {
                entries.Add(parse(item.Text));
            }
            catch (FormatException broken)
            {
                section.Reading.Fail(item, broken.Message);
            }
        }

        return entries;
    }
}
