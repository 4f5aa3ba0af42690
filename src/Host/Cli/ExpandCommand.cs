using HaActors.Config;
using HaActors.Config.Reference;
using HaActors.Config.Syntax;
using HaActors.Config.Values;
using HaActors.Host.Common;

namespace HaActors.Host.Cli;

/// <summary><c>haactors expand</c>: prints the frontends and backends of a file, including those that its sites stand for.</summary>
internal static class ExpandCommand
{
    public static int Run(string file, TextWriter output, TextWriter errors)
    {
        using var variables = ServiceEnvironment.Borrow(file, errors);
        var result = new HaConfigReader(Interfaces.None, hostName: "") { IsOffline = true }.ReadFile(file, revision: 1);
        foreach (var error in result.Errors)
            errors.WriteLine(error);
        if (result.Settings is null)
            return ExitStatus.BadConfiguration;
        var services = result.Settings.Services;
        var frontends = services.Frontends.Where(each => each.Http is { Sites.IsEmpty: false }).Select(each => $"ha.frontends.{each.Name}");
        var backends = services.Backends.Where(each => each.Http.Route is not null).Select(each => $"ha.backends.{each.Name}");
        foreach (var key in new[] { "frontends", "backends" })
            Write($"ha.{key}", result.Expanded!.Value.Find(["ha", key]), "", output, [.. frontends, .. backends]);
        return ExitStatus.Success;
    }

    /// <param name="ofSites">The paths of the entries of sites. Unmarked, these would run, but without their guards.</param>
    private static void Write(string key, ConfigValue? value, string indent, TextWriter output, HashSet<string> ofSites)
    {
        switch (value)
        {
            case ConfigObject block:
                output.WriteLine($"{indent}{key} {{");
                if (ofSites.Contains(block.Path))
                    output.WriteLine($"{indent}  {KeyAdvice.IncompleteKey} = \"lacks the routes and access rules of ha.sites\"");
                foreach (var (name, field) in block.Fields)
                    Write(Names.IsEntryName(name) ? name : HoconText.Quote(name), field, $"{indent}  ", output, ofSites);
                output.WriteLine($"{indent}}}");
                break;
            case ConfigList { Items.Length: > 1 } list:
                output.WriteLine($"{indent}{key} = [{string.Concat(Format(list.Items).Select(item => $"\n{indent}  {item}"))}\n{indent}]");
                break;
            case ConfigList list:
                output.WriteLine($"{indent}{key} = [{string.Concat(Format(list.Items))}]");
                break;
            case ConfigScalar:
                output.WriteLine($"{indent}{key} = {Format([value]).Single()}");
                break;
        }
    }

    private static IEnumerable<string> Format(IEnumerable<ConfigValue> values) => Secrets
        .Hide(
            [.. values.OfType<ConfigScalar>().Select(each => new WrittenValue(each.Path, each.Text, each.Source))],
            onlyKnownSecrets: true)
        .Select(each => HoconText.Quote(each.Value));
}
