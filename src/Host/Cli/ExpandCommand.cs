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
        var frontends = services.Frontends.Where(frontend => frontend.Http is { Sites.IsEmpty: false }).Select(frontend => frontend.Name);
        var backends = services.Backends.Where(backend => backend.Http.Route is not null).Select(backend => backend.Name);
        Write("ha.frontends", MarkIncomplete(result.Expanded!.Value.Find(["ha", "frontends"]), frontends), "", output);
        Write("ha.backends", MarkIncomplete(result.Expanded.Value.Find(["ha", "backends"]), backends), "", output);
        return ExitStatus.Success;
    }

    // The proxy applies the routes and guards of sites itself. Without this key, the output would run, and admit everybody.
    private static ConfigObject? MarkIncomplete(ConfigValue? entries, IEnumerable<string> names)
    {
        if (entries is not ConfigObject block)
            return null;
        var marked = BlockBuilder.From(block);
        foreach (var name in names)
        {
            var mark = new BlockBuilder(block).Set(KeyAdvice.IncompleteKey, "lacks the routes and access rules of ha.sites").Build();
            marked.Set(name, BlockBuilder.Merge(mark, block.Find(name)));
        }

        return marked.Build();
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
