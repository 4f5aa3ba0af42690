using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using HaActors.Config.Syntax;
using HaActors.Net.GeoIp;
using HaActors.Net.Model;

namespace HaActors.Config.Routing;

/// <summary>Reads the GeoIP keys of <c>ha.clients</c>, and the countries and autonomous systems in <c>allow</c> and <c>deny</c>.</summary>
internal static class GeoIpReader
{
    /// <summary>Does not open the files, because a node must be able to start without them.</summary>
    public static GeoIpSettings Read(Section clients) => new(
        ReadPath(clients, "country-file"),
        ReadPath(clients, "asn-file"),
        clients.GetDuration("geoip-max-age", TimeSpan.Zero, TimeSpan.FromDays(3650)));

    /// <summary>Returns what an item of a list looks like, valid or not; none for a network or a source.</summary>
    public static GeoIpKinds KindOf(string item) => item switch
    {
        ['A' or 'a', 'S' or 's', >= '0' and <= '9', ..] => GeoIpKinds.Asn,
        { Length: 2 or 3 } when item.All(char.IsAsciiLetter) => GeoIpKinds.Country,
        _ => GeoIpKinds.None,
    };

    /// <summary>Returns a condition for each kind of item that the list has.</summary>
    public static ImmutableArray<HttpCondition.Location> ReadLocations(Section section, string key) =>
    [
        .. from item in section.GetList(key)
           let kind = KindOf(item.Text)
           where kind != GeoIpKinds.None
           let value = kind == GeoIpKinds.Country ? ReadCountry(item, section.Reading) : ReadAsn(item, section.Reading)
           where value != 0
           group value by kind into values
           select new HttpCondition.Location(values.Key, [.. values], Admits: key == "allow"),
    ];

    /// <summary>Returns the condition as a rule would have it.</summary>
    public static string Format(HttpCondition.Location location) => location.Kind == GeoIpKinds.Country
        ? $"{{ country {string.Join(' ', location.Values.Select(CountryCodes.Format))} }}"
        : $"{{ asn {string.Join(' ', location.Values)} }}";

    private static string ReadPath(Section clients, string key)
    {
        var value = clients.GetScalar(key);
        if (value is { Text: [not '/', ..] } || value?.Text.Contains('\0') == true)
            clients.Reading.Fail(value, "must be the absolute path of an MMDB file, or empty");
        return value?.Text ?? "";
    }

    private static uint ReadCountry(ConfigScalar item, ConfigReadContext reading)
    {
        if (CountryCodes.FindFault(item.Text) is not { } fault)
            return CountryCodes.Encode(Encoding.ASCII.GetBytes(item.Text));
        reading.Fail(item, item.Text.Length == 2 ? fault : $"{NetworkListReader.SyntaxMessage}, a file, or a country such as DE");
        return 0;
    }

    private static uint ReadAsn(ConfigScalar item, ConfigReadContext reading)
    {
        if (!uint.TryParse(item.Text.AsSpan(2), NumberStyles.None, CultureInfo.InvariantCulture, out var number) || number == 0)
            reading.Fail(item, $"must be an autonomous system, AS1-AS{uint.MaxValue}");
        return number;
    }
}
