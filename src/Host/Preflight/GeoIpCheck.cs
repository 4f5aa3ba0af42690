using HaActors.Net.GeoIp;
using HaActors.Net.Model;
using HaActors.Proxy.Rules;

namespace HaActors.Host.Preflight;

/// <summary>The guards of one frontend or backend that need a GeoIP file.</summary>
/// <param name="Owner">Names the frontend or backend in messages.</param>
internal sealed record GeoIpNeed(GeoIpKinds Kind, string File, string Owner, string[] Backends);

/// <summary>Finds the GeoIP files that this machine lacks.</summary>
internal static class GeoIpCheck
{
    /// <summary>Returns an error for each file that a guard needs and that cannot be used.</summary>
    /// <param name="before">The active settings. A node that does without a file must still accept changes that add no such guard.</param>
    public static IEnumerable<string> FindErrors(NodeConfiguration settings, NodeConfiguration? before = null) =>
        from need in ListNeeds(settings).ExceptBy(ListNeeds(before).Select(KeyOf), KeyOf).DistinctBy(need => need.Kind)
        let fault = GeoIpFile.Load(need.Kind, need.File).Fault
        where fault is not null
        select $"{Describe(need.Kind, need.File, fault)}. A guard of {need.Owner} needs it; install the file on every node";

    /// <summary>Returns a warning for each other file that cannot be used.</summary>
    public static IEnumerable<string> FindWarnings(NodeConfiguration settings) =>
        from kind in GeoIpSettings.Kinds.Except(ListNeeds(settings).Select(need => need.Kind))
        let path = settings.Clients.GeoIp.FileOf(kind)
        let fault = path.Length == 0 ? null : GeoIpFile.Load(kind, path).Fault
        where fault is not null
        select Describe(kind, path, fault);

    public static string Describe(GeoIpKinds kind, string file, string fault) => $"{GeoIpSettings.KeyOf(kind)} = {file}: {fault}";

    public static IEnumerable<GeoIpNeed> ListNeeds(NodeConfiguration? settings)
    {
        if (settings is null or { Clients.GeoIp: { CountryFile: "", AsnFile: "" } })
            return [];
        var ofFrontends = settings.Frontends.Select(frontend => (
            Kinds: frontend.ConnectionRules.Select(GeoIpNeeds.Of).Concat(ListKinds(frontend.Http)),
            Owner: $"frontend {frontend.Name}",
            Backends: frontend.ServedBackends().Where(name => name.Length > 0)));
        var ofBackends = settings.Backends.Select(backend => (
            Kinds: ListKinds(backend.Http).Concat(ListKinds(backend.Http.Route)),
            Owner: backend.Title,
            Backends: (IEnumerable<string>)[backend.Name]));
        return from guards in ofFrontends.Concat(ofBackends)
               from kind in GeoIpSettings.Kinds
               where guards.Kinds.Any(kinds => kinds.HasFlag(kind))
               select new GeoIpNeed(kind, settings.Clients.GeoIp.FileOf(kind), guards.Owner, [.. guards.Backends]);
    }

    private static (GeoIpKinds, string, string) KeyOf(GeoIpNeed need) => (need.Kind, need.File, need.Owner);

    private static IEnumerable<GeoIpKinds> ListKinds(HttpRuleSettings? http) =>
        http?.Rules.Concat(http.ResponseRules).Select(GeoIpNeeds.Of) ?? [];

    private static IEnumerable<GeoIpKinds> ListKinds(RouteSettings? route) =>
        route?.Denied.Append(route.Allowed ?? NetworkList.Empty).SelectMany(list => list.Locations, (_, location) => location.Kind) ?? [];
}
