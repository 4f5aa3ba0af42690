using HaActors.Import.Haproxy.Acls;
using HaActors.Import.Haproxy.Rules;
using HaActors.Import.Haproxy.Syntax;

namespace HaActors.Import.Haproxy.Sections;

/// <summary>
/// Imports <c>option forwardfor</c>. HAProxy combines the options of the frontend and the backend, and appends one header after all rules.
/// In simple cases the HaActors key <c>forwarded-for</c> does the same. Where that key is not sufficient, a rule at the end of the
/// backend's rules adds the header.
/// </summary>
internal static class ForwardedImport
{
    private const string DefaultHeader = "X-Forwarded-For";
    private const string FrontendVariable = "forwarded.frontend";

    /// <returns>A rule that records which frontend received the request, if the backends' rules depend on that; otherwise empty.</returns>
    public static ImportedRule[] WriteFrontend(HoconBlock block, HaproxySection frontend, HaproxyFile file)
    {
        if (OptionOf(frontend) is not null && !DefersToBackends(frontend, file))
            WriteKeys(block);
        return frontend.FindBackends(file.Backends).Any(backend => RulesByFrontend(backend, file).Length > 1)
            ? [new ImportedRule($"set-var {FrontendVariable} {file.Names.GetUniqueName(frontend.Name)}", Formula.True, frontend.Head)]
            : [];
    }

    /// <returns>The rules to append to those of the backend.</returns>
    public static ImportedRule[] WriteBackend(HoconBlock block, HaproxySection backend, HaproxyFile file)
    {
        var groups = RulesByFrontend(backend, file);
        if (groups.Length == 0 && OptionOf(backend) is not null)
            WriteKeys(block);
        return
        [
            .. from each in groups
               where each.Rule is not null
               let isFrontend =
                   Formula.AclTest.Create("", [new AclLine($"var({FrontendVariable})", false, [.. each.Frontends])], backend.Head)
               select groups.Length == 1 ? each.Rule : each.Rule! with { When = Formula.And(isFrontend, each.Rule.When) },
        ];
    }

    /// <summary>
    /// Groups a backend's frontends by the header rule that their requests need. Returns no groups if the <c>forwarded-for</c> settings are
    /// sufficient without rules.
    /// </summary>
    private static (ImportedRule? Rule, IEnumerable<string> Frontends)[] RulesByFrontend(HaproxySection backend, HaproxyFile file)
    {
        var frontends =
            file.FrontendsOf(backend).Select(section => (Section: section, NeedsRule: DefersToBackends(section, file))).ToArray();
        return !frontends.Any(frontend => frontend.NeedsRule || NeedsRule(frontend.Section) || NeedsRule(backend)) ? [] :
        [
            .. from frontend in frontends
               let option = OptionOf(frontend.Section)
               let rule = frontend.NeedsRule || option is null
                   ? CreateHeaderRule([.. new[] { option, OptionOf(backend) }.OfType<Statement>()])
                   : null
               group (rule, frontend.Section.Name) by (rule?.Text, rule?.When.Key) into same
               select (same.First().rule, same.Select(each => file.Names.GetUniqueName(each.Name))),
        ];
    }

    private static ImportedRule? CreateHeaderRule(Statement[] options)
    {
        if (options is not [.., var at])
            return null;
        // The backend's option decides the name, even if it names no header.
        var header = options.Select(line => line.ConsumeOption("header")).ToArray()[^1] ?? DefaultHeader;
        var when = Formula.True;
        foreach (var line in options)
        {
            if (line.Words.IndexOf("except") is > 0 and var i && ImportNetworks.TryNormalize(line[i + 1]) is { } network)
            {
                when = Formula.And(
                    when, Formula.Not(Formula.AclTest.Create("", [new AclLine("src", false, [network])], line.Consume(i, 2))));
            }
        }

        if (options.Count(line => line.ConsumeFlag("if-none")) == options.Length)
        {
            when = Formula.And(
                when, Formula.Not(Formula.AclTest.Create("", [new AclLine($"hdr({header.ToLowerInvariant()})", false, [])], at)));
        }
        return new ImportedRule($"add-header {header} %[src]", when, at);
    }

    private static bool DefersToBackends(HaproxySection frontend, HaproxyFile file) =>
        file.NeedsForwardingRules.GetOrAdd(frontend.Name, _ =>
            OptionOf(frontend) is not null && frontend.FindBackends(file.Backends).Append(frontend).Any(NeedsRule));

    private static bool NeedsRule(HaproxySection section) => OptionOf(section) is { Words.Length: > 2 }
        || section.LinesOf("http-request").Any(line => line[2].Equals(DefaultHeader, StringComparison.OrdinalIgnoreCase));

    private static Statement? OptionOf(HaproxySection section) =>
        section.FindEffectiveOption("forwardfor")?.Consume(2);

    private static void WriteKeys(HoconBlock block)
    {
        block.Set("forwarded-for", "true");
        block.Set("forwarded-proto", "false");
    }
}
