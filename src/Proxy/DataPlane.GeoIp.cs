using HaActors.Proxy.Rules;

namespace HaActors.Proxy;

/// <summary>Holds the GeoIP tables. They are not part of the configuration, because their files change without a reload.</summary>
public sealed partial class DataPlane
{
    internal GeoIpTables GeoIp => Loops[0].Rules.GeoIp.Tables;
}
