using HaActors.Import.Haproxy.Acls;
using HaActors.Import.Haproxy.Syntax;

namespace HaActors.Import.Haproxy.Rules;

/// <summary>Describes the clients that a rule refuses when it fails closed, and decides whether that closes its whole section.</summary>
internal static class RefusedClients
{
    private const int MaxShownValues = 3;

    /// <param name="when">The rule's condition. If it is exact, the action is what could not be translated.</param>
    public static Closure OfGuard(HaproxySection section, Formula when) => Describe(section, when, "every client");

    /// <inheritdoc cref="OfGuard"/>
    public static Closure OfRoute(HaproxySection section, Formula when) => Describe(section, when, "every client without an earlier route");

    /// <summary>Like <see cref="OfGuard"/>. The closure is also total if the rule covers all routes to one of the backends.</summary>
    public static Closure OfGuardBeforeRoutes(HaproxySection section, Formula when, SectionAcls acls)
    {
        var closure = OfGuard(section, when);
        var backends = section.LinesOf("use_backend").Where(line => !line[1].Contains('%')).GroupBy(line => line[1])
            .Where(routes => routes.Key != (section.FindLast("default_backend")?[1] ?? section.Name));
        return !closure.IsTotal && backends.FirstOrDefault(routes => routes.All(IsCovered)) is { Key: var name }
            ? closure with { Effect = $"{closure.Effect}, which closes backend {name}", IsTotal = true }
            : closure;

        bool IsCovered(Statement line)
        {
            var route = acls.ParseIfOrUnless(line.WordsFrom(2), line);
            var required = route.Acls.Where(acl => route.Requires(new Formula.AclTest(acl))).Select(acl => acl.Key).ToHashSet();
            return RefusesOrdinaryClient(when, acl => IsUsual(acl) || required.Contains(acl.Key));
        }
    }

    private static Closure Describe(HaproxySection section, Formula when, string clients)
    {
        var widened = when.Approximate(widen: true);
        var effect = $"{section.Title} refuses {clients}";
        if (!widened.Evaluate(_ => false))
            effect += $" that matches {widened.Write(Format)}";
        else if (widened != Formula.True)
            effect += $", except those that match {widened.Invert().Write(Format)}";

        // The generated backend of a statistics page is only a route of the operator's section.
        var isTotal = section.GeneratedFrom != section.Name && RefusesOrdinaryClient(when, IsUsual);
        return new Closure(effect, isTotal) { Section = section.Head };
    }

    /// <summary>An ordinary client is on no list. If HAProxy refuses that client too, it is on one list that admits it.</summary>
    private static bool RefusesOrdinaryClient(Formula when, Func<ImportedAcl, bool> isUsual)
    {
        var widened = when.Approximate(widen: true);
        var certain = when.IsExact ? Formula.False : when.Approximate(widen: false);
        var variations = widened.Acls.Concat(certain.Acls).Where(acl => certain.Evaluate(isUsual) || SelectsListener(acl));
        return variations.Select(acl => acl.Key).Prepend("").Any(inverted =>
        {
            return widened.Evaluate(Matches) && !certain.Evaluate(Matches);

            bool Matches(ImportedAcl acl) => isUsual(acl) != (acl.Key == inverted);
        });
    }

    /// <summary>Each result of such a test may hold for all clients of a port.</summary>
    private static bool SelectsListener(ImportedAcl acl) => acl.Lines.Any(test => test.Criterion is "ssl-fc" or "ssl-hello" or "dst-port");

    private static bool IsUsual(ImportedAcl acl) => acl.Lines.Any(test => test.Criterion.Replace("first.", "") switch
    {
        "req-content" or "req-http" => true,
        "method" => test.Values.Contains("GET", StringComparer.OrdinalIgnoreCase),
        "src" => test.Values.Contains("0.0.0.0/0"),
        "path-beg" or "url-beg" or "path-sub" or "url-sub" => test.Values.Contains("/"),
        "path-reg" or "url-reg" => test.Values.Any(value => value.TrimStart('^').TrimEnd('$') is ".*" or "/.*" || value is "^/" or "."),
        "hdr(host)" or "hdr(user-agent)" or "fhdr(host)" or "fhdr(user-agent)" => test.Values.IsEmpty,
        var other => other.Split('(')[0] is "hdr-cnt" or "fhdr-cnt" && test.Values is ["1"],
    });

    private static string Format(ImportedAcl acl)
    {
        var tests = acl.Lines.Select(test =>
        {
            var more = test.Values.Length > MaxShownValues ? " …" : "";
            return $"{{ {ImportSecrets.Hide([test.Criterion, .. test.Values.Take(MaxShownValues)], ..)}{more} }}";
        });
        return acl.Lines.Length == 1 ? tests.First() : $"( {string.Join(" or ", tests)} )";
    }
}
