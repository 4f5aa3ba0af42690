using HaActors.Config;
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
        Write("ha.frontends", result.Expanded!.Value.Find(["ha", "frontends"]), "", output);
        Write("ha.backends", result.Expanded.Value.Find(["ha", "backends"]), "", output);

        // Without this refusal, the output would pass for a replacement of these sites, although it can publish their private files.
        var sites = result.Settings.Services.Backends
            .Where(backend => backend.Http.Folder is { IsInternal: true }).Select(backend => backend.Site).Distinct().ToList();
        foreach (var site in sites)
        {
            errors.WriteLine(
                $"The output is incomplete: frontends and backends cannot express the internal paths of {site}. They do not follow "
                + "X-Accel-Redirect, and a wider root would publish the files. Keep this site in ha.sites.");
        }

        return sites.Count == 0 ? ExitStatus.Success : ExitStatus.BadConfiguration;
    }

    private static void Write(string key, ConfigValue? value, string indent, TextWriter output)
    {
        switch (value)
        {
            case ConfigObject block:
                output.WriteLine($"{indent}{key} {{");
                foreach (var (name, field) in block.Fields)
                    Write(Names.IsEntryName(name) ? name : HoconText.Quote(name), field, $"{indent}  ", output);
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
