using HaActors.Import.Haproxy.Acls;

namespace HaActors.Import.Haproxy.Rules;

/// <summary>Shows what replaces a <c>set-src</c> that <see cref="TrustedProxyImport"/> cannot translate without side effects.</summary>
internal static class TrustedProxyAdvice
{
    private const string ForwardedFor = "X-Forwarded-For";

    private const string SideEffects =
        "It applies to all frontends in mode http, also trusts X-Forwarded-Proto, and exempts the proxies from bans and limits. "
        + "Connection rules and the PROXY protocol still see them.";

    public static void Add(Statement line, Formula when, ImportWarnings warnings)
    {
        // A negated or alternative test does not list the proxies.
        var networks = when.Acls.Where(acl => Formula.And(when, Formula.Not(new Formula.AclTest(acl))) == Formula.False)
            .SelectMany(acl => acl.Lines).Where(test => test.Criterion == "src")
            .SelectMany(test => test.Values).Where(value => !value.StartsWith('-')).Distinct().ToList();
        var items = networks.DefaultIfEmpty("192.0.2.0/24").Select(network => new HoconItem(network, null));
        var instruction = networks.Count > 0 ? "Add to the node's file:" : "Add to the node's file, with the networks of your proxies:";
        var header = TrustedProxyImport.FindHeader(line[2]) ?? ForwardedFor;
        var list = $"trusted-proxies = [{string.Join(", ", items)}]";
        var setting = header.Equals(ForwardedFor, StringComparison.OrdinalIgnoreCase)
            ? $"ha.clients.{list}"
            : $"ha.clients.proxy-groups.upstream {{ {list}, header = {header} }}";
        warnings.AddCorrection(line, $"The line below takes the address from {header}, and from no other header. {SideEffects}");
        warnings.AddCorrection(line, "Rules that test src fail closed. If there are any, first import a copy without this line. "
            + "Until you add the line below, they test the proxy's address, and admit all its clients if they admit the proxy.");
        warnings.AddCorrection(line, instruction, setting);
    }
}
