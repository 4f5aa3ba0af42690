namespace HaActors.Net.Model;

/// <summary>What a GeoIP file says about an address.</summary>
[Flags]
public enum GeoIpKinds
{
    None = 0,
    Country = 1,

    /// <summary>The number of the autonomous system.</summary>
    Asn = 2,
}

/// <summary>The MMDB files of <c>ha.clients</c>. Each node reads its own, so they are not part of a revision.</summary>
/// <param name="CountryFile">Empty for none, like the next.</param>
/// <param name="MaxAge">The status warns of an older file. Zero for never.</param>
public sealed record GeoIpSettings(string CountryFile, string AsnFile, TimeSpan MaxAge)
{
    public static readonly GeoIpSettings None = new("", "", TimeSpan.Zero);

    /// <summary>The single kinds.</summary>
    public static IReadOnlyList<GeoIpKinds> Kinds { get; } = [GeoIpKinds.Country, GeoIpKinds.Asn];

    public static string KeyOf(GeoIpKinds kind) => kind == GeoIpKinds.Country ? "ha.clients.country-file" : "ha.clients.asn-file";

    public string FileOf(GeoIpKinds kind) => kind == GeoIpKinds.Country ? CountryFile : AsnFile;
}
