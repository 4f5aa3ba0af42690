using HaActors.Config.Syntax;
using HaActors.Config.Tls;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;

namespace HaActors.Config.Sites;

/// <summary>
/// Refuses a site that requires a client certificate under only some of its names. The others are not closed automatically, because an
/// open internal alias may be intended. An entry of <c>client-auth</c> that lists exactly that name states this intention.
/// </summary>
internal static class UnguardedNames
{
    public static void Check(NodeConfiguration services, ConfigObject root, ConfigReadContext reading)
    {
        foreach (var frontend in services.Frontends.Where(each => each is { Disabled: false, Tls.ClientAuthByName.IsEmpty: false }))
        {
            var byName = IndexByName(frontend.Tls!.ClientAuthByName);
            foreach (var site in services.Sites.Where(site => site.Frontend == frontend.Name))
            {
                var guarded = site.HostNames.Where(name => RequiresCertificate(frontend.Tls, byName, name)).ToList();
                var open = site.HostNames.Except(guarded).Where(name => !byName.ContainsKey(name)).ToList();
                if (guarded.Count == 0 || open.Count == 0)
                    continue;
                var auth = Find(byName, guarded[0]);
                var listed = frontend.Tls.ClientAuthByName.FirstOrDefault(entry => ReferenceEquals(entry.Auth, auth))?.Names;
                var remedy = $"In {(listed is null ? "a new" : "its")} entry of ha.frontends.{frontend.Name}.tls.client-auth, "
                    + $"write names = [{string.Join(", ", (listed ?? []).Concat(open).Select(HoconText.Quote))}]. "
                    + "To keep a name open, list it in an entry with client-verify = none, or optional, as in "
                    + $"client-auth.open {{ names = [{HoconText.Quote(open[0])}], client-verify = none }}";
                var rule = $"requires a client certificate as {guarded[0]}, but not as {string.Join(", ", open)}. "
                    + (open.TrueForAll(ClientAuthReader.IsServerName) ? remedy : $"Give {guarded[0]} a site of its own");
                reading.FailUndecided($"ha.sites.{site.Name}", null, rule, root.Find(["ha", "frontends", frontend.Name])?.Source ?? "");
            }
        }
    }

    public static bool RequiresCertificate(TlsBindSettings tls, Dictionary<string, ClientAuthSettings> byName, string name) =>
        (Find(byName, name) ?? tls.DefaultClientAuth) is { CaFile: not null, IsRequired: true };

    public static Dictionary<string, ClientAuthSettings> IndexByName(IEnumerable<NamedClientAuth> entries) =>
        entries.SelectMany(entry => entry.Names, (entry, name) => (Name: name.TrimEnd('.'), entry.Auth))
            .DistinctBy(each => each.Name).ToDictionary();

    /// <summary>As in the handshake: the exact name, or else the longest wildcard.</summary>
    public static ClientAuthSettings? Find(Dictionary<string, ClientAuthSettings> byName, string name)
    {
        var auth = byName.GetValueOrDefault(name);
        for (var dot = name.IndexOf('.'); dot >= 0 && auth is null; dot = name.IndexOf('.', dot + 1))
            auth = byName.GetValueOrDefault($"*{name[dot..]}");
        return auth;
    }
}
